package main

import (
	"errors"
	"fmt"
	"io"
	"log"
	"math"
	"net/http"
	"regexp"
	"strconv"
	"strings"
)

const bodyBytesMax = 64

var (
	visibleASCII = regexp.MustCompile(`^[!-~]+$`)
	traceparent  = regexp.MustCompile(`^00-([0-9a-f]{32})-[0-9a-f]{16}-[0-9a-f]{2}$`)
)

func routes(s *stock) http.Handler {
	mux := http.NewServeMux()
	mux.Handle("/effects", only(http.MethodGet, func(w http.ResponseWriter, _ *http.Request) {
		respond(w, http.StatusOK, s.effects())
	}))
	for _, p := range []phase{try, confirm, cancel} {
		mux.Handle("/"+string(p), only(http.MethodPost, transact(s, p)))
	}
	return mux
}

func only(method string, next http.HandlerFunc) http.HandlerFunc {
	return func(w http.ResponseWriter, r *http.Request) {
		if r.Method != method {
			w.Header().Set("Allow", method)
			respond(w, http.StatusMethodNotAllowed, "")
			return
		}
		next(w, r)
	}
}

func transact(s *stock, p phase) http.HandlerFunc {
	return func(w http.ResponseWriter, r *http.Request) {
		body, err := io.ReadAll(http.MaxBytesReader(w, r.Body, bodyBytesMax))
		if errors.As(err, new(*http.MaxBytesError)) {
			respond(w, http.StatusRequestEntityTooLarge,
				fmt.Sprintf("body: too long (expected: at most %d bytes)", bodyBytesMax))
			return
		} else if err != nil {
			respond(w, http.StatusBadRequest, "body: "+err.Error())
			return
		}
		c, err := parseCall(p, r.Header, string(body))
		if err != nil {
			respond(w, http.StatusBadRequest, err.Error())
			return
		}
		text, issued, err := s.apply(c)
		w.Header().Set("Tx-Receipt", fmt.Sprintf("%s %s/%s", issued, c.key, strings.ToUpper(string(p))))
		status := http.StatusOK
		if err != nil {
			status, text = classify(err, w.Header()), err.Error()
		}
		log.Printf("%s %s %d trace=%s", c.key, p, status, traceID(r.Header))
		respond(w, status, text)
	}
}

// classify returns the status for err, and sets the header that qualifies it. The coordinator
// treats 500 as an unknown outcome, and retries.
func classify(err error, header http.Header) int {
	switch {
	case errors.As(err, new(refusal)):
		header.Set("Tx-Refused", "true")
		return http.StatusConflict
	case errors.As(err, new(conflict)):
		header.Set("Tx-Conflict", "true")
		return http.StatusConflict
	default:
		return http.StatusInternalServerError
	}
}

func respond(w http.ResponseWriter, status int, text string) {
	w.Header().Set("Content-Type", "text/plain; charset=utf-8")
	w.WriteHeader(status)
	_, _ = io.WriteString(w, text) // The coordinator repeats a call whose response is lost.
}

func parseCall(p phase, header http.Header, body string) (call, error) {
	for _, field := range []string{"Tx-Id", "Tx-Branch", "Tx-Phase", "Tx-Epoch"} {
		if values := header.Values(field); len(values) != 1 {
			return call{}, malformed(field, strings.Join(values, ", "), "exactly one such header")
		}
	}
	id, branch := header.Get("Tx-Id"), header.Get("Tx-Branch")
	if err := checkName("Tx-Id", id, 128); err != nil {
		return call{}, err
	}
	if err := checkName("Tx-Branch", branch, 64); err != nil {
		return call{}, err
	}
	if strings.Contains(branch, "#") {
		return call{}, malformed("Tx-Branch", branch, "no #")
	}
	if declared := header.Get("Tx-Phase"); declared != string(p) {
		return call{}, malformed("Tx-Phase", declared, string(p)+", as in the path")
	}
	epoch, err := number("Tx-Epoch", header.Get("Tx-Epoch"), 0, math.MaxInt64)
	if err != nil {
		return call{}, err
	}
	quantity, err := number("body", body, 1, math.MaxInt64)
	if err != nil {
		return call{}, err
	}
	return call{key: id + "#" + branch, phase: p, epoch: epoch, quantity: quantity}, nil
}

func checkName(field, value string, lengthMax int) error {
	if len(value) > lengthMax || !visibleASCII.MatchString(value) {
		return malformed(field, value, fmt.Sprintf("1 to %d visible ASCII characters", lengthMax))
	}
	return nil
}

func number(field, value string, min, max uint64) (uint64, error) {
	n, err := strconv.ParseUint(value, 10, 64)
	if err != nil || n < min || n > max {
		return 0, malformed(field, value, fmt.Sprintf("%d to %d in decimal digits", min, max))
	}
	return n, nil
}

func malformed(field, value, rule string) error {
	return fmt.Errorf("%s: %q (expected: %s)", field, value, rule)
}

// traceID returns the W3C trace ID, or "-". An invalid trace context must not fail the request.
func traceID(header http.Header) string {
	if match := traceparent.FindStringSubmatch(header.Get("traceparent")); match != nil {
		return match[1]
	}
	return "-"
}
