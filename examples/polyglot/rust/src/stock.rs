//! The stock and its barrier. Both are in memory; a real service keeps them in one database.

use std::collections::HashMap;

use crate::call::{Call, Phase};

pub enum Verdict {
    Done(String),
    /// A cancel found nothing to undo.
    Empty,
    /// The call was rejected, and has changed nothing.
    Refused(String),
    /// The branch has reached the opposite final state.
    Conflict(&'static str),
    /// A coordinator with this newer epoch has already called for the branch.
    Stale(u64),
}

impl Verdict {
    /// Returns the word of the receipt. With a database, send it only after the commit.
    pub fn receipt(&self) -> &'static str {
        match self {
            Verdict::Done(_) => "applied",
            Verdict::Empty => "empty",
            Verdict::Refused(_) => "refused",
            Verdict::Conflict(_) | Verdict::Stale(_) => "rolled-back",
        }
    }
}

/// The state of a branch, with its quantity or the reason for its refusal.
#[derive(Clone)]
enum State {
    Tried(u64),
    Confirmed(u64),
    Cancelled(u64),
    CancelledBeforeTry,
    Refused(String),
}

/// A row of the barrier.
struct Branch {
    state: State,
    epoch: u64,
}

#[derive(Default)]
pub struct Stock {
    free: u64,
    held: u64,
    sold: u64,
    branches: HashMap<(String, String), Branch>,
}

impl Stock {
    pub fn new(free: u64) -> Self {
        Stock {
            free,
            ..Stock::default()
        }
    }

    pub fn effects(&self) -> String {
        format!("free={} held={} sold={}", self.free, self.held, self.sold)
    }

    /// Records a call and its effect atomically, as `&mut self` excludes all other access.
    pub fn apply(&mut self, call: &Call) -> Verdict {
        let key = (call.id.to_owned(), call.branch.to_owned());
        let before = match self.branches.get(&key) {
            Some(branch) if call.epoch < branch.epoch => return Verdict::Stale(branch.epoch),
            Some(branch) => Some(branch.state.clone()),
            None => None,
        };
        let state = match (before, call.phase) {
            (None, Phase::Try) => self.reserve(call.quantity),
            (None, Phase::Confirm) => return Verdict::Conflict("never tried"),
            (None, Phase::Cancel) => State::CancelledBeforeTry,
            (Some(State::Tried(quantity)), Phase::Confirm) => self.sell(quantity),
            (Some(State::Tried(quantity)), Phase::Cancel) => self.release(quantity),
            (Some(unchanged), _) => unchanged,
        };
        let verdict = verdict(&state, call.phase);
        let epoch = call.epoch;
        self.branches.insert(key, Branch { state, epoch });
        verdict
    }

    fn reserve(&mut self, quantity: u64) -> State {
        if quantity > self.free {
            return State::Refused(format!("{quantity} requested, {} free", self.free));
        }
        self.free -= quantity;
        self.held += quantity;
        State::Tried(quantity)
    }

    fn sell(&mut self, quantity: u64) -> State {
        self.held -= quantity;
        self.sold += quantity;
        State::Confirmed(quantity)
    }

    fn release(&mut self, quantity: u64) -> State {
        self.held -= quantity;
        self.free += quantity;
        State::Cancelled(quantity)
    }
}

/// Derives the response from the state after the call, so a duplicate gets the same response.
fn verdict(state: &State, phase: Phase) -> Verdict {
    use {Phase::*, State::*};
    match (state, phase) {
        (Tried(n), _) | (Confirmed(n), Try) => Verdict::Done(format!("held {n}")),
        (Confirmed(n), Confirm) => Verdict::Done(format!("sold {n}")),
        (Confirmed(_), Cancel) => Verdict::Conflict("confirmed"),
        (Cancelled(_) | CancelledBeforeTry, Try) => Verdict::Refused("cancelled".into()),
        (Cancelled(_), Confirm) => Verdict::Conflict("cancelled"),
        (Cancelled(n), Cancel) => Verdict::Done(format!("released {n}")),
        (CancelledBeforeTry, Confirm) => Verdict::Conflict("cancelled before it was tried"),
        (Refused(reason), Try) => Verdict::Refused(reason.clone()),
        (Refused(_), Confirm) => Verdict::Conflict("refused"),
        (CancelledBeforeTry | Refused(_), Cancel) => Verdict::Empty,
    }
}
