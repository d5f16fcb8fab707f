package dev.concordat.outbox.internal.stream;

import dev.concordat.participant.internal.transaction.context.BranchScope;
import dev.concordat.participant.internal.transaction.context.ThreadBinding;
import dev.concordat.participant.internal.transaction.guard.ContextlessWork;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.springframework.cloud.function.context.FunctionCatalog;
import org.springframework.cloud.function.context.catalog.SimpleFunctionRegistry.FunctionInvocationWrapper;
import org.springframework.cloud.stream.function.BindableFunctionProxyFactory;
import org.springframework.messaging.Message;
import org.springframework.messaging.MessageChannel;
import org.springframework.messaging.support.ChannelInterceptor;

/**
 * Lets a task without a context emit into a reactive function or supplier. Reactor passes no exception to the emitter, so a
 * rejection would lose the message. Thread-safe.
 */
final class ReactiveOutputs {

    /** The header with which a function sends its result to another binding than its own. */
    private static final String DESTINATION_HEADER = "spring.cloud.stream.sendto.destination";

    private final Set<String> bindings = ConcurrentHashMap.newKeySet();
    private final ThreadLocal<Deque<BranchScope.Binding>> sends = ThreadLocal.withInitial(ArrayDeque::new);
    private final Supplier<ContextlessWork> contextless;

    ReactiveOutputs(Supplier<ContextlessWork> contextless) {
        this.contextless = contextless;
    }

    /** Records the outputs of a function if it is reactive. Call it before Stream binds it: a lookup resets its content type. */
    void register(BindableFunctionProxyFactory function, FunctionCatalog catalog) {
        FunctionInvocationWrapper target = catalog.lookup(function.getFunctionDefinition());
        if (target != null
                && (target.isOutputTypePublisher() || function.getOutputs().size() > 1)) {
            bindings.addAll(function.getOutputs());
        }
    }

    /** Returns the interceptor for an output binding, which must precede the checks of its sends. */
    ChannelInterceptor interceptor(String binding) {
        return new ChannelInterceptor() {
            @Override
            public Message<?> preSend(Message<?> message, MessageChannel channel) {
                sends.get().push(isEmitted(binding, message) && !belongsToTransaction() ? allow() : () -> {});
                return message;
            }

            @Override
            public void afterSendCompletion(
                    Message<?> message, MessageChannel channel, boolean sent, @Nullable Exception failure) {
                sends.get().pop().close();
            }
        };
    }

    private boolean isEmitted(String binding, Message<?> message) {
        return bindings.contains(binding)
                || (!bindings.isEmpty() && message.getHeaders().containsKey(DESTINATION_HEADER));
    }

    private BranchScope.Binding allow() {
        contextless.get().warnIfNotAtomic("a message of a reactive function");
        return BranchScope.bindNone();
    }

    /** In these cases a rejection aborts the transaction, so its caller learns of it. */
    private static boolean belongsToTransaction() {
        return BranchScope.current().isPresent()
                || ThreadBinding.strayThreadOrigin().isPresent();
    }
}
