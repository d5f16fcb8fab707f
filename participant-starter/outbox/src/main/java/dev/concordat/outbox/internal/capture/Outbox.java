package dev.concordat.outbox.internal.capture;

import dev.concordat.outbox.internal.Message;
import dev.concordat.participant.BranchRefusedException;
import dev.concordat.participant.internal.transaction.context.BranchScope;
import dev.concordat.participant.internal.transaction.context.ErrorHandling;
import dev.concordat.participant.internal.transaction.context.SagaContext;
import dev.concordat.participant.internal.transaction.guard.ContextlessWork;
import dev.concordat.participant.internal.transaction.guard.Guards;
import dev.concordat.protocol.BranchId;
import io.micrometer.observation.Observation;
import io.micrometer.observation.ObservationRegistry;
import io.micrometer.observation.transport.SenderContext;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.WeakHashMap;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Stores the messages that the application sends inside a global transaction. They join the current local transaction.
 * Those sent without one form one branch of their own. Thread-safe.
 */
public final class Outbox {

    private final Supplier<HeldBranches> held;
    private final Supplier<ObservationRegistry> observations;
    private final Supplier<ContextlessWork> contextless;
    private final long maxBytes;
    private final Map<BranchScope, ScopeMessages> scopes = Collections.synchronizedMap(new WeakHashMap<>());

    /** Serializes a message. */
    @FunctionalInterface
    public interface Encoder {
        /** Returns the message, with those of the given headers added that it does not have; the id replaces any other. */
        Message encode(String id, Map<String, String> headers);
    }

    /** Creates an outbox for messages of at most {@code maxBytes}. */
    public Outbox(
            Supplier<HeldBranches> held,
            Supplier<ObservationRegistry> observations,
            Supplier<ContextlessWork> contextless,
            long maxBytes) {
        this.contextless = contextless;
        this.held = held;
        this.observations = observations;
        this.maxBytes = maxBytes;
    }

    /**
     * Returns whether a send on this thread must be stored.
     *
     * @throws dev.concordat.participant.StrayThreadException on a thread that was started in a transaction without its context
     */
    public boolean applies() {
        if (BranchScope.current().isPresent()) {
            return true;
        }
        contextless.get().check("a message");
        return false;
    }

    /** Returns the exception for a send that the outbox cannot store. */
    public static BranchRefusedException refusal(String reason) {
        return Guards.refuse(BranchScope.current().orElseThrow().transaction(), reason);
    }

    /** Returns the exception for an operation that cannot wait for the commit. */
    public static BranchRefusedException unsupported(String operation) {
        return refusal(
                operation + " needs the broker immediately, but the outbox publishes only after the commit. Use a plain"
                        + " send, or give up atomicity for it with @GlobalTransactional(propagation = NOT_SUPPORTED)");
    }

    /** Adds a message to the current global transaction, and returns it. */
    public Message send(Encoder encoder) {
        return sendAll(List.of(encoder)).get(0);
    }

    /** Like {@link #send}, but adds none of the messages if one is rejected. */
    public List<Message> sendAll(List<Encoder> encoders) {
        BranchScope scope = BranchScope.current().orElseThrow();
        if (ErrorHandling.refusesWritesIn(scope)) {
            throw refusal(ErrorHandling.REFUSAL);
        }
        List<Message> messages =
                encoders.stream().map(encoder -> encode(scope, encoder)).toList();
        LocalMessages local = localMessages(scope);
        for (Message message : messages) {
            if (local != null) {
                local.add(message);
            } else {
                messagesOf(scope).store(message, scope, held.get());
            }
        }
        return messages;
    }

    /** Begins tracking a transaction that the application runs on a broker's client. */
    public BrokerTransaction beginBrokerTransaction() {
        BranchScope.current().ifPresent(scope -> scope.branches().requireTwoPhaseCommit());
        return new BrokerTransaction(this, BranchScope.current().orElse(null));
    }

    Message encode(BranchScope scope, Encoder encoder) {
        if (scope.isReadOnly()) {
            throw Guards.WRITES.rejectWrite(scope, "it tried to send a message", null);
        }
        held.get().requireTables();

        String id = scope.transaction() + ":"
                + scope.branches()
                        .ownBranch()
                        .or(() -> SagaContext.of(scope).flatMap(SagaContext::resumptionPrefix))
                        .map(BranchId::value)
                        .orElse("0")
                + ":"
                + messagesOf(scope).nextNumber();
        Message message = encoder.encode(id, traceHeaders());
        if (message.size() > maxBytes) {
            throw refusal("the message to '" + message.destination() + "' has " + message.size()
                    + " bytes with its headers, and" + " concordat.outbox.max-message-size allows " + maxBytes
                    + ". Send a reference to the data, or raise the limit");
        }
        return message;
    }

    /** Returns the messages of the thread's local transaction; null if there is none. */
    @Nullable
    LocalMessages localMessages(BranchScope scope) {
        SendingTransaction transaction = SendingTransaction.current(scope);
        if (transaction != null && transaction.connection() == null) {
            // Its messages become a branch of their own after the local commit.
            scope.branches().requireTwoPhaseCommit();
        }
        if (transaction == null && SendingTransaction.isUntracked()) {
            throw refusal(
                    "a message under a JmsTransactionManager or RabbitTransactionManager"
                            + " that is not a bean is rejected, because that manager's rollback would not withhold it. Declare the manager as a bean");
        }

        return transaction == null
                ? null
                : messagesOf(scope)
                        .localMessages(
                                transaction,
                                () -> LocalMessages.of(transaction, held.get(), messages -> {
                                    if (transaction.isIndependent()) {
                                        held.get().defaultStore().insert(messages);
                                    } else {
                                        hold(scope, messages);
                                    }
                                }));
    }

    void hold(BranchScope scope, List<Message> messages) {
        messagesOf(scope).storeAll(messages, scope, held.get());
    }

    private ScopeMessages messagesOf(BranchScope scope) {
        return scopes.computeIfAbsent(scope, key -> new ScopeMessages());
    }

    /** Returns the headers that continue the current trace, which the relay's thread does not have. */
    private Map<String, String> traceHeaders() {
        Map<String, String> headers = new LinkedHashMap<>();
        Observation.createNotStarted(
                        "concordat.outbox.send",
                        () -> {
                            SenderContext<Map<String, String>> context =
                                    new SenderContext<>((carrier, name, value) -> headers.put(name, value));
                            context.setCarrier(headers);
                            return context;
                        },
                        observations.get())
                .start()
                .stop();
        return headers;
    }
}
