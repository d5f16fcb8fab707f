package dev.concordat.participant.internal.context;

import dev.concordat.participant.BranchRefusedException;
import dev.concordat.participant.StrayThreadException;
import dev.concordat.participant.internal.branch.AbortCause;
import dev.concordat.participant.internal.branch.BranchRegistry;
import dev.concordat.protocol.AbortHeader;
import dev.concordat.protocol.BranchId;
import dev.concordat.protocol.ParticipantName;
import dev.concordat.protocol.PrepareMode;
import dev.concordat.protocol.TransactionId;
import java.lang.ref.WeakReference;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The global transaction that a thread works for, with the book of its branches, the work that it handed to other
 * threads, and its deadline by this machine's monotonic clock.
 */
public final class BranchScope {

    /** The key of the scope in Reactor's context. */
    public static final String CONTEXT_KEY = "dev.concordat.global-transaction";

    private static final int NAMED = 5;

    /** The id of a read-only scope, whose caller does not disclose the real one. */
    private static final TransactionId UNDISCLOSED = TransactionId.of(0, new byte[TransactionId.RANDOM_BYTES]);

    private final TransactionId transaction;
    private final BranchRegistry book;
    private final LongSupplier nanos;
    private final long deadline;
    private final PrepareMode prepare;
    private final boolean readOnly;
    private final Deque<HeldEnlistment> stays = new ArrayDeque<>();
    private final AtomicReference<@Nullable String> hint = new AtomicReference<>();
    private final OpenTasks tasks = new OpenTasks();
    private final WeakReference<BranchScope> mark = new WeakReference<>(this);
    private volatile boolean hasRead;

    /** A scope whose participants prepare as their calls return. */
    public BranchScope(TransactionId transaction, BranchRegistry book, Duration timeLeft, LongSupplier nanos) {
        this(transaction, book, timeLeft, nanos, PrepareMode.ON_RETURN);
    }

    /** A scope that has {@code timeLeft} from now on; {@code nanos} is a monotonic clock. */
    public BranchScope(
            TransactionId transaction,
            BranchRegistry book,
            Duration timeLeft,
            LongSupplier nanos,
            PrepareMode prepare) {
        this(transaction, book, timeLeft, nanos, prepare, false);
    }

    private BranchScope(
            TransactionId transaction,
            BranchRegistry book,
            Duration timeLeft,
            LongSupplier nanos,
            PrepareMode prepare,
            boolean readOnly) {
        this.readOnly = readOnly;
        this.transaction = transaction;
        this.book = book;
        this.nanos = nanos;
        this.deadline = nanos.getAsLong() + timeLeft.toNanos();
        this.prepare = prepare;
        book.whenOpening(ContextSnapshot::worksOnThisThread);
    }

    /**
     * Creates the scope of a call that was made during a global transaction but is not enlisted in it. The scope is
     * propagated like any other, opens no branch, and rejects every write that would have been one.
     */
    public static BranchScope readOnly(Duration timeLeft, LongSupplier nanos) {
        // Neither name is ever sent or stored.
        BranchRegistry book = BranchRegistry.ofCall(new BranchId("0"), new ParticipantName("unlisted"));
        return new BranchScope(UNDISCLOSED, book, timeLeft, nanos, PrepareMode.ON_RETURN, true);
    }

    /** The scope of this thread. */
    public static Optional<BranchScope> current() {
        return Optional.ofNullable(Binding.scopeOfThread());
    }

    /**
     * The scope in which this thread was started without being bound to it, as long as that one is open: what the
     * thread writes or calls would be done outside, unseen. Cheap.
     */
    public static Optional<BranchScope> strayedFrom() {
        if (Binding.scopeOfThread() != null) {
            return Optional.empty();
        }
        WeakReference<BranchScope> origin = Binding.origin();
        BranchScope scope = origin == null ? null : origin.get();
        return scope == null || scope.book.isSealed() ? Optional.empty() : Optional.of(scope);
    }

    /**
     * To be asked before a write, or a call to another service, of a thread that is in no scope.
     *
     * @throws StrayThreadException if it was started inside of one that is open, without its context; that transaction
     *     is marked rollback-only, because its own thread may never see the exception
     */
    public static void refuseOnStrayThread() {
        strayedFrom().ifPresent(scope -> {
            String thread = Thread.currentThread().getName();
            if (scope.readOnly) {
                throw scope.rejectWrite("thread '" + thread + "' tried to write", null);
            }
            StrayThreadException refused = new StrayThreadException(scope.transaction, thread);
            scope.book.setRollbackOnly("stray-thread", String.valueOf(refused.getMessage()));
            throw refused;
        });
    }

    /** Whether this scope was created by {@link #readOnly}. */
    public boolean isReadOnly() {
        return readOnly;
    }

    /** Records that a read-only scope was used for a local transaction or a call. */
    public void markRead() {
        hasRead = true;
    }

    /** Whether a local transaction or a call has run in this scope. */
    public boolean wasUsed() {
        return hasRead || !book.isEmpty();
    }

    /**
     * Records that a read-only scope rejected a write, which fails the caller's transaction even if the application
     * catches the exception.
     *
     * @param what a description of the write, which is sent to the caller
     * @return the exception to throw
     */
    public BranchRefusedException rejectWrite(String what, @Nullable Throwable cause) {
        book.setFatal(new AbortCause(AbortHeader.UNLISTED_HOST, what));
        return new BranchRefusedException(transaction, explainRejection(what), cause);
    }

    /** Explains to the operator of the called service why a read-only scope rejected a write. */
    public static String explainRejection(String what) {
        return "this call is read-only, but " + what + ". It was made during a global transaction by a service that"
                + " does not list the called host. At that service, add the host to concordat.propagation.hosts. Adding"
                + " it to concordat.propagation.excluded-hosts instead gives up atomicity: its writes stay when the"
                + " transaction aborts";
    }

    /** The identifier of the transaction. */
    public TransactionId transaction() {
        return transaction;
    }

    /** The branches. */
    public BranchRegistry book() {
        return book;
    }

    /** What is left until the deadline, never negative. */
    public Duration timeLeft() {
        return Duration.ofNanos(Math.max(0, deadline - nanos.getAsLong()));
    }

    /** When participants are asked to prepare. */
    public PrepareMode prepare() {
        return prepare;
    }

    /** From now on this scope is present there, until {@link #endStays}. */
    public void stays(HeldEnlistment stay) {
        synchronized (stays) {
            stays.addLast(stay);
        }
    }

    /** Ends all presences, and has prepared what this process holds open: for the one who began the transaction. */
    public List<HeldEnlistment.Voted> voteStays() {
        List<HeldEnlistment.Voted> votes = new ArrayList<>();
        while (true) {
            HeldEnlistment last;
            synchronized (stays) {
                if (stays.isEmpty()) {
                    return votes;
                }
                last = stays.removeLast();
            }
            votes.add(last.vote());
        }
    }

    /** Ends all presences, the last one first. */
    public void endStays(HeldEnlistment.End how) {
        while (true) {
            HeldEnlistment last;
            synchronized (stays) {
                if (stays.isEmpty()) {
                    return;
                }
                last = stays.removeLast();
            }
            last.end(how);
        }
    }

    /** Binds this scope to the thread until the result is closed, which brings the former one back. */
    public Binding bind() {
        return Binding.push(this, mark, null);
    }

    /** Leaves the thread without a scope until the result is closed. */
    public static Binding bindNone() {
        return Binding.push(null, null, null);
    }

    WeakReference<BranchScope> mark() {
        return mark;
    }

    OpenTasks tasks() {
        return tasks;
    }

    /** Whether work of this scope was ever handed to another thread, with its context. */
    public boolean hasHandedOver() {
        return tasks.wereThere();
    }

    /**
     * Waits for the work that this scope has handed to other threads, as long as its time lasts; from now on nothing
     * more can be handed over. What has not ended then could still write, so the transaction can only abort. To be
     * called, with this thread unbound, before the book is sealed.
     */
    public void awaitTasks() {
        List<ContextSnapshot> unfinished = tasks.await(() -> deadline - nanos.getAsLong());
        if (!unfinished.isEmpty()) {
            String named = unfinished.stream()
                    .limit(NAMED)
                    .map(ContextSnapshot::describe)
                    .collect(Collectors.joining(", "));
            book.setRollbackOnly(
                    "unfinished-work",
                    "tasks on other threads were still running when the transaction timed out (" + unfinished.size()
                            + " in total): " + named
                            + ". Wait for them before the method returns, raise the transaction's timeout, or"
                            + " give up atomicity for that work with GlobalTransactionContext.outside(...)");
        }
    }

    /** A remark that helps to understand a failure of this transaction; the last one stays. */
    public void hint(String remark) {
        hint.set(remark);
    }

    /** The last remark. */
    public Optional<String> hint() {
        return Optional.ofNullable(hint.get());
    }

    /**
     * Makes the thread carry this scope, or none, for a library that sets and resets contexts in pairs by itself, as
     * Micrometer's context propagation does. What the thread does in between counts as handed over.
     */
    public static void adopt(@Nullable BranchScope scope) {
        Binding.adopt(scope);
    }

    /** What a thread is bound to, as a stack. To be closed on the thread that made it. */
    public static final class Binding implements AutoCloseable {

        private static final ThreadLocal<@Nullable Binding> CURRENT = new ThreadLocal<>();

        /** Goes over to threads that a bound one starts; weak, as threads of a pool live on. */
        private static final InheritableThreadLocal<@Nullable WeakReference<BranchScope>> STARTED_IN =
                new InheritableThreadLocal<>();

        private final @Nullable BranchScope scope;
        private final @Nullable Binding former;
        private final @Nullable WeakReference<BranchScope> formerOrigin;
        private final @Nullable ContextSnapshot handOver;
        private boolean adopted;

        private Binding(
                @Nullable BranchScope scope,
                @Nullable Binding former,
                @Nullable WeakReference<BranchScope> formerOrigin,
                @Nullable ContextSnapshot handOver) {
            this.scope = scope;
            this.former = former;
            this.formerOrigin = formerOrigin;
            this.handOver = handOver;
        }

        static @Nullable BranchScope scopeOfThread() {
            Binding binding = CURRENT.get();
            return binding == null ? null : binding.scope;
        }

        static @Nullable ContextSnapshot handOverOfThread() {
            Binding binding = CURRENT.get();
            return binding == null ? null : binding.handOver;
        }

        static @Nullable WeakReference<BranchScope> origin() {
            return STARTED_IN.get();
        }

        static Binding push(
                @Nullable BranchScope scope,
                @Nullable WeakReference<BranchScope> origin,
                @Nullable ContextSnapshot handOver) {
            Binding binding = new Binding(scope, CURRENT.get(), STARTED_IN.get(), handOver);
            set(binding, origin);
            return binding;
        }

        /**
         * Begins a task of an executor that hands over whatever it is given: where the thread was started no longer
         * matters, as each task says for itself where it belongs.
         */
        static Binding pushTask(BranchScope scope, ContextSnapshot handOver) {
            Binding former = CURRENT.get();
            Binding binding = new Binding(scope, former, former == null ? null : STARTED_IN.get(), handOver);
            set(binding, scope.mark);
            return binding;
        }

        private static void adopt(@Nullable BranchScope wanted) {
            Binding present = CURRENT.get();
            if (scopeOfThread() == wanted) {
                return;
            }
            if (present != null
                    && present.adopted
                    && wanted == (present.former == null ? null : present.former.scope)) {
                present.close();
                return;
            }
            Binding binding;
            if (wanted == null) {
                binding = push(null, null, null);
            } else {
                ContextSnapshot handOver = ContextSnapshot.ofLibrary(wanted);
                handOver.start();
                binding = push(wanted, wanted.mark, handOver);
            }
            binding.adopted = true;
        }

        private static void set(@Nullable Binding binding, @Nullable WeakReference<BranchScope> origin) {
            if (binding == null) {
                CURRENT.remove();
            } else {
                CURRENT.set(binding);
            }
            if (origin == null) {
                STARTED_IN.remove();
            } else {
                STARTED_IN.set(origin);
            }
        }

        @Override
        public void close() {
            set(former, formerOrigin);
            if (handOver != null) {
                handOver.end();
            }
        }
    }
}
