package main

import (
	"fmt"
	"sync"
)

type phase string

const (
	try     phase = "try"
	confirm phase = "confirm"
	cancel  phase = "cancel"
)

// A call is a validated request.
type call struct {
	key      string // ID#BRANCH, which is unique as no branch has a '#'
	phase    phase
	epoch    uint64
	quantity uint64
}

// A refusal rejects a call that has changed nothing.
type refusal string

func (r refusal) Error() string { return string(r) }

// A conflict reports that the branch has reached the opposite final state.
type conflict string

func (c conflict) Error() string { return string(c) }

// A receipt states what a call has done to the stock. Guarded steps depend on it.
type receipt string

const (
	receiptApplied    receipt = "applied"
	receiptRefused    receipt = "refused"
	receiptEmpty      receipt = "empty"
	receiptRolledBack receipt = "rolled-back"
)

type state int

const (
	unseen state = iota
	tried
	confirmed
	cancelled
	cancelledBeforeTry
	refused
)

// A branch is a row of the barrier. Its zero value stands for a missing row.
type branch struct {
	state    state
	epoch    uint64
	quantity uint64
	reason   refusal
}

// receipt follows the row's state after a call, so a duplicate gets the same receipt.
func (b branch) receipt(p phase) receipt {
	switch {
	case p == try && (b.state == tried || b.state == confirmed),
		p == confirm && b.state == confirmed,
		p == cancel && b.state == cancelled:
		return receiptApplied
	case p == try && (b.state == refused || b.state == cancelled || b.state == cancelledBeforeTry):
		return receiptRefused
	case p == cancel && (b.state == refused || b.state == cancelledBeforeTry):
		return receiptEmpty
	default:
		return receiptRolledBack
	}
}

// A stock holds the quantities and their barrier. One mutex covers both, so a call and its effect
// are recorded atomically. Both are in memory; a real service keeps them in one database.
type stock struct {
	mu               sync.Mutex
	free, held, sold uint64
	branches         map[string]branch
}

func newStock(free uint64) *stock {
	return &stock{free: free, branches: make(map[string]branch)}
}

func (s *stock) effects() string {
	s.mu.Lock()
	defer s.mu.Unlock()
	return fmt.Sprintf("free=%d held=%d sold=%d", s.free, s.held, s.sold)
}

// apply returns a receipt only after it has stored the row. With a database, that is after the commit.
func (s *stock) apply(c call) (result string, issued receipt, err error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	b := s.branches[c.key]
	if c.epoch < b.epoch {
		return "", receiptRolledBack, fmt.Errorf("superseded by epoch %d", b.epoch)
	}
	b.epoch = c.epoch
	if b.state > refused {
		// A table that is shared with Java's barrier can have further states. None is a success.
		return "", receiptRolledBack, fmt.Errorf("state: %d (expected: at most %d)", b.state, refused)
	}
	switch c.phase {
	case try:
		result, err = s.reserve(&b, c.quantity)
	case confirm:
		result, err = s.confirm(&b)
	case cancel:
		result, err = s.cancel(&b)
	}
	if b.state != unseen {
		s.branches[c.key] = b
	}
	return result, b.receipt(c.phase), err
}

func (s *stock) reserve(b *branch, quantity uint64) (string, error) {
	switch b.state {
	case unseen:
		if quantity > s.free {
			b.state = refused
			b.reason = refusal(fmt.Sprintf("%d requested, %d free", quantity, s.free))
			return "", b.reason
		}
		b.state, b.quantity = tried, quantity
		s.free -= quantity
		s.held += quantity
	case cancelled, cancelledBeforeTry:
		return "", refusal("cancelled")
	case refused:
		return "", b.reason
	}
	return fmt.Sprintf("held %d", b.quantity), nil
}

func (s *stock) confirm(b *branch) (string, error) {
	switch b.state {
	case unseen:
		return "", conflict("never tried")
	case tried:
		b.state = confirmed
		s.held -= b.quantity
		s.sold += b.quantity
	case cancelled:
		return "", conflict("cancelled")
	case cancelledBeforeTry:
		return "", conflict("cancelled before it was tried")
	case refused:
		return "", conflict("refused")
	}
	return fmt.Sprintf("sold %d", b.quantity), nil
}

func (s *stock) cancel(b *branch) (string, error) {
	switch b.state {
	case unseen:
		// The try may still be in flight, and must be refused when it arrives.
		b.state = cancelledBeforeTry
		return "", nil
	case tried:
		b.state = cancelled
		s.held -= b.quantity
		s.free += b.quantity
	case confirmed:
		return "", conflict("confirmed")
	case cancelledBeforeTry, refused:
		return "", nil
	}
	return fmt.Sprintf("released %d", b.quantity), nil
}
