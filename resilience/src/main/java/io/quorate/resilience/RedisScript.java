package io.quorate.resilience;

import java.util.List;

/**
 * Runs a Lua script on Redis through the application's own client. With Jedis this is {@code
 * jedis::eval}; with Spring's {@code StringRedisTemplate} it is a call of {@code execute}.
 *
 * <p>Several threads may call it concurrently. Every script accesses exactly one key, so it also
 * works with Redis Cluster.
 */
@FunctionalInterface
public interface RedisScript {

  /**
   * Runs a script like the {@code EVAL} command. The client needs a short timeout, because a
   * request waits for this call.
   *
   * @return the script's result, a 64-bit integer, as a {@link Number}
   * @throws Exception if Redis is unavailable or rejects the script
   */
  Object run(String script, List<String> keys, List<String> arguments) throws Exception;
}
