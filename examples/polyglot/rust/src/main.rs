//! A stock service that takes part in Quorate's sagas and TCC transactions over HTTP:
//! `participant PORT STOCK`.

#![forbid(unsafe_code)]

mod call;
mod http;
mod stock;

use std::error::Error;
use std::net::TcpListener;
use std::process::ExitCode;
use std::sync::{Mutex, MutexGuard};
use std::time::Duration;
use std::{env, thread};

use call::{number, Call, Malformed, Phase, NUMBER_MAX};
use http::{Request, Response};
use stock::{Stock, Verdict};

fn main() -> ExitCode {
    if let Err(error) = run(&env::args().skip(1).collect::<Vec<_>>()) {
        eprintln!("{error}");
        return ExitCode::FAILURE;
    }
    ExitCode::SUCCESS
}

fn run(args: &[String]) -> Result<(), Box<dyn Error>> {
    if args.len() != 2 {
        return Err(Malformed::new("arguments", &args.join(" "), "PORT STOCK").into());
    }
    let port = number("PORT", &args[0], 0, u16::MAX.into())?;
    let stock = Mutex::new(Stock::new(number("STOCK", &args[1], 0, NUMBER_MAX)?));
    let listener = TcpListener::bind(format!("127.0.0.1:{port}"))?;
    println!("listening on http://{}", listener.local_addr()?);
    listen(&listener, &stock);
    Ok(())
}

/// Serves each connection on a thread of its own, so that a slow client blocks no other.
fn listen(listener: &TcpListener, stock: &Mutex<Stock>) {
    thread::scope(|scope| {
        for stream in listener.incoming() {
            let started = stream.and_then(|stream| {
                let serve = move || http::serve(stream, |request| route(request, stock));
                thread::Builder::new().spawn_scoped(scope, serve)
            });
            if let Err(error) = started {
                // Usually the process is out of file descriptors or threads, so back off.
                eprintln!("cannot accept a connection: {error}");
                thread::sleep(Duration::from_millis(100));
            }
        }
    });
}

fn route(request: &Request, stock: &Mutex<Stock>) -> Result<Response, Response> {
    match (request.method.as_str(), request.path.as_str()) {
        ("GET", "/effects") => Ok(Response::new(200, lock(stock)?.effects())),
        ("POST", "/try") => transact(Phase::Try, request, stock),
        ("POST", "/confirm") => transact(Phase::Confirm, request, stock),
        ("POST", "/cancel") => transact(Phase::Cancel, request, stock),
        (_, "/effects") => Err(Response::new(405, "").with("Allow", "GET")),
        (_, "/try" | "/confirm" | "/cancel") => Err(Response::new(405, "").with("Allow", "POST")),
        _ => Err(Response::new(404, "")),
    }
}

fn transact(phase: Phase, request: &Request, stock: &Mutex<Stock>) -> Result<Response, Response> {
    let call = Call::parse(phase, request)?;
    let verdict = lock(stock)?.apply(&call);
    let word = verdict.receipt();
    let response = match verdict {
        Verdict::Done(result) => Response::new(200, result),
        Verdict::Empty => Response::new(200, ""),
        Verdict::Refused(reason) => Response::new(409, reason).with("Tx-Refused", "true"),
        Verdict::Conflict(fact) => Response::new(409, fact).with("Tx-Conflict", "true"),
        Verdict::Stale(epoch) => Response::new(500, format!("superseded by epoch {epoch}")),
    };
    let Call { id, branch, .. } = call;
    let (phase, status) = (phase.name(), response.status);
    let trace = trace_id(request).unwrap_or("-");
    eprintln!("{id}#{branch} {phase} {status} trace={trace}");
    let receipt = format!("{word} {id}#{branch}/{}", phase.to_uppercase());
    Ok(response.with("Tx-Receipt", &receipt))
}

/// Fails if a thread has panicked while it held the lock, as the stock may be half updated.
fn lock(stock: &Mutex<Stock>) -> Result<MutexGuard<'_, Stock>, Response> {
    stock
        .lock()
        .map_err(|poisoned| Response::new(500, poisoned.to_string()))
}

/// Returns the W3C trace ID, if any. An invalid trace context must not fail the request.
fn trace_id(request: &Request) -> Option<&str> {
    let hex = |text: &str, length| {
        text.len() == length && text.bytes().all(|b| matches!(b, b'0'..=b'9' | b'a'..=b'f'))
    };
    let parts: Vec<_> = request.header("traceparent").first()?.split('-').collect();
    match parts[..] {
        ["00", trace, span, flags] if hex(trace, 32) && hex(span, 16) && hex(flags, 2) => {
            Some(trace)
        }
        _ => None,
    }
}
