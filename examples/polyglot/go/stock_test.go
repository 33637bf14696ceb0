package main

import "testing"

// Java's barrier stores states 6 to 8 for work that committed before it finished.
func TestUnknownStateIsNeitherSuccessNorRefusal(t *testing.T) {
	for _, unknown := range []state{6, 7, 8} {
		for _, p := range []phase{try, confirm, cancel} {
			s := newStock(10)
			s.branches["7#stock"] = branch{state: unknown, quantity: 1}

			_, _, err := s.apply(call{key: "7#stock", phase: p, quantity: 1})

			switch err.(type) {
			case nil, refusal, conflict:
				t.Errorf("%s in state %d: got %#v, want a failure", p, unknown, err)
			}
			if got := s.effects(); got != "free=10 held=0 sold=0" {
				t.Errorf("%s in state %d changed the stock: %s", p, unknown, got)
			}
		}
	}
}
