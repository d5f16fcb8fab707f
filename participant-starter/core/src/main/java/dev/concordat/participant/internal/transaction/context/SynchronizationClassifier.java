package dev.concordat.participant.internal.transaction.context;

import dev.concordat.participant.internal.support.ClassValues;
import java.io.IOException;
import java.io.InputStream;
import java.lang.reflect.Method;
import java.util.Arrays;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.asm.ClassReader;
import org.springframework.asm.ClassVisitor;
import org.springframework.asm.MethodVisitor;
import org.springframework.asm.Opcodes;
import org.springframework.asm.SpringAsmInfo;
import org.springframework.transaction.IllegalTransactionStateException;
import org.springframework.transaction.support.ResourceHolderSynchronization;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.util.ClassUtils;

/**
 * Decides which transaction synchronizations depend on the outcome and must be deferred until it is known. They are
 * classified by the methods that they implement, because no list of classes could be complete. One that handles suspend
 * or resume belongs to its thread and local transaction. Any other depends on the outcome if it implements {@code
 * afterCommit} or reads the status in {@code afterCompletion}. The rest only clean up. Thread-safe.
 */
final class SynchronizationClassifier {

    private static final Logger LOG = LoggerFactory.getLogger(SynchronizationClassifier.class);
    private static final String AFTER_COMMIT = "afterCommit";
    private static final String AFTER_COMPLETION = "afterCompletion";

    /** Implements every method with an empty body. */
    private static final String SPRING_ADAPTER =
            "org.springframework.transaction.support.TransactionSynchronizationAdapter";

    private static final ClassValue<Boolean> NEEDS_OUTCOME = ClassValues.of(SynchronizationClassifier::classify);

    /** The packages whose callbacks only release resources, or themselves require a two-phase commit. */
    private static final List<String> CLEANUP_PACKAGES = List.of(
            "org.springframework.jdbc.",
            "org.springframework.orm.",
            "org.mybatis.spring.",
            RollbackObserver.class.getName(),
            EarlyCallbacks.class.getName(),
            "dev.concordat.participant.internal.adapter.hibernate.",
            "dev.concordat.outbox.internal.");

    private static final ClassValue<Boolean> MAY_WORK_AFTER_COMMIT =
            ClassValues.of(type -> CLEANUP_PACKAGES.stream().noneMatch(type.getName()::startsWith)
                    && Stream.of(
                                    ClassUtils.getMethod(type, AFTER_COMMIT),
                                    ClassUtils.getMethod(type, AFTER_COMPLETION, int.class))
                            .anyMatch(method -> method.getDeclaringClass() != TransactionSynchronization.class));

    private static final ClassValue<Boolean> SENDS_AFTER_COMMIT =
            ClassValues.of(SynchronizationClassifier::sendsAfterCommit);

    /** The packages of event listeners and cache locks, which need the actual outcome however late it is. */
    private static final List<String> OUTCOME_PACKAGES =
            List.of("org.springframework.transaction.event.", "dev.concordat.participant.internal.");

    private static final ClassValue<Boolean> COMPLETES_ON_THREAD = ClassValues.of(type ->
            Stream.concat(CLEANUP_PACKAGES.stream(), OUTCOME_PACKAGES.stream()).noneMatch(type.getName()::startsWith)
                    && !followsSuspension(type)
                    && overrides(type, AFTER_COMPLETION, int.class));

    private SynchronizationClassifier() {}

    /** Returns whether {@code afterCompletion} may release something of its thread, such as a lock, that must outlast the commit. */
    static boolean completesOnThread(TransactionSynchronization callback) {
        return !OutboxCapture.covers(callback) && COMPLETES_ON_THREAD.get(callback.getClass());
    }

    /** Returns whether a callback of this thread's local transaction could add work to the global one after the commit. */
    static boolean anyMayWorkAfterCommit() {
        return TransactionSynchronizationManager.isSynchronizationActive()
                && TransactionSynchronizationManager.getSynchronizations().stream()
                        .filter(callback -> !(callback instanceof DeferredSynchronization))
                        .anyMatch(
                                callback -> !needsOutcome(callback) && MAY_WORK_AFTER_COMMIT.get(callback.getClass()));
    }

    /** Returns whether the callback must wait for the outcome. Otherwise it runs on the thread that registered it. */
    static boolean needsOutcome(TransactionSynchronization callback) {
        return !OutboxCapture.covers(callback) && NEEDS_OUTCOME.get(callback.getClass());
    }

    /** Rejects the commit of this thread's local transaction if a non-JDBC resource would commit with it. */
    static void rejectEarlyCommits() {
        if (!TransactionSynchronizationManager.isSynchronizationActive()) {
            return;
        }
        for (TransactionSynchronization callback : TransactionSynchronizationManager.getSynchronizations()) {
            if (callback instanceof ResourceHolderSynchronization
                    && !OutboxCapture.covers(callback)
                    && SENDS_AFTER_COMMIT.get(callback.getClass())) {
                throw new IllegalTransactionStateException("This local transaction is rejected, because "
                        + callback.getClass().getName()
                        + " would commit a non-JDBC resource before the global transaction is decided. Send"
                        + " through a template bean, with concordat.outbox.enabled=true");
            }
        }
    }

    static boolean classify(Class<?> type) {
        if (ResourceHolderSynchronization.class.isAssignableFrom(type)) {
            if (sendsAfterCommit(type)) {
                LOG.warn(
                        "A non-JDBC resource commits with the local transaction, when the branch is prepared, and is"
                                + " not rolled back if the global transaction aborts. Send through a template bean, with concordat.outbox.enabled=true, type={}",
                        type.getName());
            }
            return false;
        }
        if (type == RollbackObserver.class || type == EarlyCallbacks.class || followsSuspension(type)) {
            return false;
        }
        return overrides(type, AFTER_COMMIT)
                || (overrides(type, AFTER_COMPLETION, int.class)
                        && readsStatus(ClassUtils.getMethod(type, AFTER_COMPLETION, int.class)
                                .getDeclaringClass()));
    }

    private static boolean followsSuspension(Class<?> type) {
        return overrides(type, "suspend") || overrides(type, "resume");
    }

    /** Matches the method by name only, because each kind of resource has its own holder type in the signature. */
    private static boolean sendsAfterCommit(Class<?> type) {
        return declares(
                type,
                "processResourceAfterCommit",
                method -> method.getDeclaringClass() != ResourceHolderSynchronization.class);
    }

    private static boolean overrides(Class<?> type, String name, Class<?>... parameters) {
        return declares(type, name, found -> !found.isBridge() && Arrays.equals(found.getParameterTypes(), parameters));
    }

    /** Searches the class and its superclasses, but not its interfaces. */
    private static boolean declares(@Nullable Class<?> type, String name, Predicate<Method> matches) {
        return type != null
                && !type.getName().equals(SPRING_ADAPTER)
                && (Stream.of(type.getDeclaredMethods())
                                .anyMatch(method -> method.getName().equals(name) && matches.test(method))
                        || declares(type.getSuperclass(), name, matches));
    }

    /**
     * Returns whether the bytecode of {@code afterCompletion} loads its parameter; true if the bytecode cannot be read.
     */
    private static boolean readsStatus(Class<?> owner) {
        String file = owner.getName().substring(owner.getName().lastIndexOf('.') + 1) + ".class";
        try (InputStream code = owner.getResourceAsStream(file)) {
            if (code == null) {
                return true;
            }
            StatusReadDetector detector = new StatusReadDetector();
            new ClassReader(code).accept(detector, ClassReader.SKIP_DEBUG | ClassReader.SKIP_FRAMES);
            return detector.found;
        } catch (IOException | IllegalArgumentException unreadable) {
            LOG.debug(
                    "Could not read the bytecode of a callback, so it is deferred until the outcome, type={}",
                    owner,
                    unreadable);
            return true;
        }
    }

    private static final class StatusReadDetector extends ClassVisitor {

        private static final int STATUS = 1;
        private boolean found;

        StatusReadDetector() {
            super(SpringAsmInfo.ASM_VERSION);
        }

        @Override
        public MethodVisitor visitMethod(
                int access, String name, String descriptor, String signature, String[] exceptions) {
            if (!name.equals(AFTER_COMPLETION) || !descriptor.equals("(I)V")) {
                return super.visitMethod(access, name, descriptor, signature, exceptions);
            }
            return new MethodVisitor(SpringAsmInfo.ASM_VERSION) {
                @Override
                public void visitVarInsn(int opcode, int variable) {
                    found |= opcode == Opcodes.ILOAD && variable == STATUS;
                }
            };
        }
    }
}
