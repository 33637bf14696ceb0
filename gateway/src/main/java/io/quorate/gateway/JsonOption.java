package io.quorate.gateway;

/** A deviation from the default JSON mapping; see {@link Gateway.Builder#json}. */
public enum JsonOption {
  /** Ignores unknown fields and query parameters instead of rejecting the request. */
  IGNORE_UNKNOWN,
  /** Also writes the fields that have their default value, unless they track presence. */
  WRITE_DEFAULTS,
  /** Writes field names as they are in the {@code .proto} file instead of in lower camel case. */
  PROTO_NAMES,
  /** Fills a PATCH request's missing {@code update_mask} with the fields of its body. */
  UPDATE_MASK
}
