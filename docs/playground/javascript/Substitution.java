import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.teavm.model.BasicBlock;
import org.teavm.model.ClassHolder;
import org.teavm.model.ClassHolderTransformer;
import org.teavm.model.ClassHolderTransformerContext;
import org.teavm.model.Instruction;
import org.teavm.model.MethodHolder;
import org.teavm.model.MethodReference;
import org.teavm.model.ValueType;
import org.teavm.model.Variable;
import org.teavm.model.instructions.ConstructInstruction;
import org.teavm.model.instructions.IntegerConstantInstruction;
import org.teavm.model.instructions.InvocationType;
import org.teavm.model.instructions.InvokeInstruction;
import org.teavm.model.instructions.NullConstantInstruction;

/**
 * Adapts the classes of the library and of resilience4j to TeaVM: redirects calls of some static
 * methods to the methods of the same name in {@link Substitutes}, removes calls that the playground
 * does not need, and replaces concurrent maps. The folder {@code classlib} adds missing JDK
 * classes, under the names by which TeaVM looks for them.
 */
public final class Substitution implements ClassHolderTransformer {
  private static final Set<String> REPLACED =
      Set.of(
          "java.util.Collections.unmodifiableSortedMap",
          "io.quorate.core.tx.codec.Codec.json",
          "io.quorate.resilience.Failures.unwrap",
          "org.slf4j.LoggerFactory.getLogger");

  /**
   * Methods whose results the playground does not use, such as a spin hint, the validation of gRPC
   * status codes, and the scheduler and event timestamps of resilience4j.
   */
  private static final Set<String> SKIPPED =
      Set.of(
          "java.lang.Thread.onSpinWait",
          "org.slf4j.MDC.get",
          "org.slf4j.MDC.put",
          "org.slf4j.MDC.remove",
          // A log message. In TeaVM 0.16, its "%%" consumes an argument.
          "io.quorate.resilience.Breaker.failureRates",
          "io.quorate.resilience.RetryList.of",
          "io.github.resilience4j.circuitbreaker.internal.SchedulerFactory.getInstance",
          "java.time.Clock.systemDefaultZone",
          "java.time.ZonedDateTime.now");

  /**
   * Classes and methods that need threads or reflection, and that only unused options reach.
   * Calling one throws.
   */
  private static final Set<String> UNSUPPORTED =
      Set.of(
          "io.quorate.resilience.PermitQueue.admit",
          "io.quorate.resilience.PolicyText",
          "io.github.resilience4j.circuitbreaker.internal.SchedulerFactory.getScheduler",
          "io.github.resilience4j.core.metrics.LockFreeFixedSizeSlidingWindowMetrics",
          "io.github.resilience4j.core.metrics.LockFreeSlidingTimeWindowMetrics",
          "java.util.concurrent.ScheduledExecutorService",
          "java.util.concurrent.ScheduledFuture");

  /**
   * In TeaVM 0.16, its {@code computeIfPresent} stores a null instead of removing the entry. A Web
   * Worker has one thread, so a plain map takes its place.
   */
  private static final String CONCURRENT_MAP = "java.util.concurrent.ConcurrentHashMap";

  private static final String PLAIN_MAP = "java.util.HashMap";

  @Override
  public void transformClass(ClassHolder type, ClassHolderTransformerContext context) {
    if (!type.getName().startsWith("io.quorate.")
        && !type.getName().startsWith("io.github.resilience4j.")) {
      return;
    }
    for (MethodHolder method : type.getMethods()) {
      if (method.getProgram() == null) {
        continue;
      }
      List<Instruction> instructions = new ArrayList<>();
      for (BasicBlock block : method.getProgram().getBasicBlocks()) {
        block.forEach(instructions::add);
      }
      instructions.forEach(Substitution::redirect);
      // resilience4j declares its maps as ConcurrentMap, which a plain map is not.
      if (type.getName().startsWith("io.quorate.")) {
        instructions.forEach(Substitution::replaceConcurrentMap);
      }
    }
  }

  private static void redirect(Instruction instruction) {
    if (instruction instanceof ConstructInstruction construct
        && UNSUPPORTED.contains(construct.getType())) {
      remove(construct, construct.getReceiver(), ValueType.object(construct.getType()));
    } else if (instruction instanceof InvokeInstruction call) {
      MethodReference target = call.getMethod();
      String name = target.getClassName() + "." + target.getName();
      if (REPLACED.contains(name)) {
        call.setMethod(new MethodReference(Substitutes.class.getName(), target.getDescriptor()));
      } else if (SKIPPED.contains(name)) {
        remove(call, call.getReceiver(), target.getReturnType());
      } else if (UNSUPPORTED.contains(name) || UNSUPPORTED.contains(target.getClassName())) {
        InvokeInstruction failure = new InvokeInstruction();
        failure.setType(InvocationType.SPECIAL);
        failure.setMethod(new MethodReference(Substitutes.class, "unsupported", void.class));
        call.insertPrevious(failure);
        remove(call, call.getReceiver(), target.getReturnType());
      }
    }
  }

  /** Removes an instruction. Its result, if it has one, becomes false or null. */
  private static void remove(Instruction instruction, Variable result, ValueType type) {
    if (result == null) {
      instruction.delete();
    } else if (type.equals(ValueType.BOOLEAN)) {
      IntegerConstantInstruction constant = new IntegerConstantInstruction();
      constant.setReceiver(result);
      instruction.replace(constant);
    } else {
      NullConstantInstruction constant = new NullConstantInstruction();
      constant.setReceiver(result);
      instruction.replace(constant);
    }
  }

  private static void replaceConcurrentMap(Instruction instruction) {
    if (instruction instanceof ConstructInstruction construct
        && construct.getType().equals(CONCURRENT_MAP)) {
      construct.setType(PLAIN_MAP);
    } else if (instruction instanceof InvokeInstruction call
        && call.getMethod().getClassName().equals(CONCURRENT_MAP)) {
      call.setMethod(new MethodReference(PLAIN_MAP, call.getMethod().getDescriptor()));
    }
  }
}
