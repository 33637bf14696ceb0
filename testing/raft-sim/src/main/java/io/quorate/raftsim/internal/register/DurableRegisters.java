package io.quorate.raftsim.internal.register;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.quorate.raft.DurableStateMachine;
import io.quorate.raftsim.node.SimMember;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.Map;

/**
 * The registers as a {@link DurableStateMachine}. To exercise the difficult cases, its snapshots
 * have different bytes on each node, and a restore takes two writes, so that a crash can leave it
 * incomplete.
 */
final class DurableRegisters implements DurableStateMachine {
  private static final String DATA = "data";

  private final RegisterMachine registers;
  private final SimMember member;

  DurableRegisters(RegisterMachine registers, SimMember member) {
    this.registers = registers;
    this.member = member;
  }

  RegisterMachine registers() {
    return registers;
  }

  @Override
  public Map<String, byte[]> records() throws IOException {
    Map<String, byte[]> records = new HashMap<>(member.store().entries());
    byte[] data = records.remove(DATA);
    if (data != null) {
      registers.restore(new ByteArrayInputStream(data));
    }
    return records;
  }

  @Override
  public byte[] apply(long index, ByteBuffer command) {
    return registers.apply(index, command);
  }

  @Override
  public void commit(Map<String, byte[]> records) throws IOException {
    ByteArrayOutputStream data = new ByteArrayOutputStream();
    registers.snapshot().writeTo(data);
    Map<String, byte[]> batch = new HashMap<>(records);
    batch.put(DATA, data.toByteArray());
    member.store().write(batch);
  }

  @Override
  public void sync() {
    member.store().sync();
  }

  @Override
  public View snapshot() {
    View view = registers.snapshot();
    return out -> {
      view.writeTo(out);
      out.write(Long.toString(member.id()).repeat(50 * (int) member.id()).getBytes(UTF_8));
    };
  }

  @Override
  public void restore(InputStream in) throws IOException {
    member.store().write(Map.of(DATA, new byte[0]));
    registers.restore(in);
    commit(Map.of());
  }
}
