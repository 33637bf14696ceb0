package io.quorate.raftsim.internal.disk;

import io.quorate.raft.core.HardState;
import io.quorate.raft.core.Restored;
import io.quorate.raft.core.Starts;
import io.quorate.raft.log.EntryBatch;
import io.quorate.raft.log.Payload;
import io.quorate.raft.log.SnapshotMark;
import io.quorate.raft.membership.Membership;
import java.util.HashSet;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The contents of a node's disk.
 *
 * <p>Each start of a node's process has a unique <em>boot number</em> (incarnation number), which
 * the node and its peers store. If a peer has stored a boot number that the node itself has no
 * record of, the node has lost data. These numbers form the <em>start history</em>.
 *
 * <p>A node is <em>in doubt</em> while its log may be missing entries that it has acknowledged, for
 * example after disk corruption.
 */
public final class DiskState {
  private HardState hardState = HardState.NONE;
  private StoredLog log = new StoredLog();
  private SnapshotMark snapshot;
  private boolean inDoubt;
  private Starts starts = Starts.NONE;

  /**
   * The contents before the disk was wiped or replaced, kept while the group may still rely on
   * them. Visible to the invariants, but not to the node.
   */
  private @Nullable DiskState replacedContents;

  /** The durable entries that a corrupt disk has lost; known to the invariants, not to the node. */
  private StoredLog lost = new StoredLog();

  /** One start of another node, identified by its boot number. */
  private record Start(long node, long boot) {}

  /**
   * All starts of other nodes that this node has ever recorded, including on its previous disks.
   */
  private final Set<Start> peerStarts = new HashSet<>();

  /** The node's durable votes, by term. */
  private final TreeMap<Long, Long> votes = new TreeMap<>();

  /** Creates the contents of a new node's disk, with the given initial snapshot. */
  public DiskState(SnapshotMark beginning) {
    snapshot = beginning;
    log.resetTo(beginning.index(), beginning.term());
  }

  private DiskState(DiskState other) {
    hardState = other.hardState;
    log = other.log.copy();
    snapshot = other.snapshot;
    inDoubt = other.inDoubt;
    starts = other.starts;
    lost = other.lost;
    peerStarts.addAll(other.peerStarts);
    votes.putAll(other.votes);
  }

  /** Returns the term and the vote. */
  public HardState hardState() {
    return hardState;
  }

  /** Returns the log. */
  public StoredLog log() {
    return log;
  }

  /** The snapshot from which a restart begins. */
  public SnapshotMark snapshot() {
    return snapshot;
  }

  /** The last known members of the group. */
  public Membership membership() {
    Membership found = snapshot.membership();
    for (EntryBatch each : log.all()) {
      if (each.firstIndex() > snapshot.index()
          && each.payload() instanceof Payload.Configuration configuration) {
        found = configuration.membership();
      }
    }
    return found;
  }

  /** Whether entries that were durable may be missing. */
  public boolean inDoubt() {
    return inDoubt;
  }

  /** Returns the start history, which is used to detect data loss. */
  public Starts starts() {
    return starts;
  }

  /** The candidate that the node voted for in a term; 0 for none. */
  public long voteIn(long term) {
    return votes.getOrDefault(term, 0L);
  }

  /** Whether an entry is on the disk, or was lost and its node has not been repaired yet. */
  public boolean holds(long index, long term) {
    return has(index, term) || (replacedContents != null && replacedContents.holds(index, term));
  }

  /** Like {@link #holds}, but ignores the contents from before the disk was wiped or replaced. */
  public boolean has(long index, long term) {
    return index <= log.baseIndex()
        || log.term(index) == term
        || (inDoubt && (index <= lost.baseIndex() || lost.term(index) == term));
  }

  /** Records that these contents have replaced the {@code old} ones. */
  public void replaced(DiskState old) {
    replacedContents = old;
    peerStarts.addAll(old.peerStarts);
  }

  /**
   * Returns whether the disk was wiped or replaced, and the node has not been removed from the
   * voters since.
   */
  public boolean isReplaced() {
    return replacedContents != null;
  }

  /** Discards the contents from before the replacement, once the group no longer relies on them. */
  public void forgetBefore() {
    replacedContents = null;
  }

  void hardState(HardState state) {
    hardState = state;
    if (state.vote() != 0) {
      votes.put(state.term(), state.vote());
    }
  }

  /** Sets the start history. */
  public void starts(Starts known) {
    starts = known;
    known.others().forEach((node, start) -> peerStarts.add(new Start(node, start.boot())));
  }

  /** Returns whether this node has ever stored the given boot number of another node. */
  public boolean hasStored(long node, long boot) {
    return peerStarts.contains(new Start(node, boot));
  }

  void append(EntryBatch batch) {
    log.append(batch);
  }

  void truncateFrom(long firstIndex) {
    log.truncateFrom(firstIndex);
  }

  void installSnapshot(SnapshotMark mark) {
    log.resetTo(mark.index(), mark.term());
    snapshot = mark;
  }

  void compactTo(long index) {
    log.compactTo(index);
  }

  void snapshotTaken(SnapshotMark mark) {
    snapshot = mark;
  }

  void doubtOver() {
    inDoubt = false;
    lost = new StoredLog();
  }

  /**
   * Updates the contents to the state recovered at a restart, which may lack writes that were not
   * durable.
   */
  public void reopened(Restored restored, StoredLog found) {
    reopened(restored.hardState(), found, restored.snapshot(), restored.inDoubt());
    starts(restored.starts());
  }

  /**
   * Updates the contents to the state recovered at a restart, leaving the start history unchanged.
   */
  public void reopened(HardState state, StoredLog found, SnapshotMark mark, boolean doubt) {
    if (doubt && !inDoubt) {
      lost = log.copy();
    }
    inDoubt = doubt;
    hardState(state);
    log = found;
    snapshot = mark;
  }

  /** Returns an independent copy. */
  public DiskState copy() {
    return new DiskState(this);
  }
}
