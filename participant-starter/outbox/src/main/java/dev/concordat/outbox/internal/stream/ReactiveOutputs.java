package dev.concordat.outbox.internal.stream;

import dev.concordat.participant.internal.transaction.context.BranchScope;
import dev.concordat.participant.internal.transaction.context.ThreadBinding;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;
import org.springframework.cloud.function.context.FunctionCatalog;
import org.springframework.cloud.function.context.catalog.SimpleFunctionRegistry.FunctionInvocationWrapper;
import org.springframework.cloud.stream.function.BindableFunctionProxyFactory;
import org.springframework.messaging.Message;
import org.springframework.messaging.MessageChannel;
import org.springframework.messaging.support.ChannelInterceptor;

/**
 * Lets reactive functions and suppliers send in a task without a context. They emit on whichever thread completes their work, and
 * Reactor passes no exception to that thread, so a rejection would lose the message. Thread-safe.
 */
final class ReactiveOutputs {

    /** The header with which a function sends its result to another binding than its own. */
    private static final String DESTINATION_HEADER = "spring.cloud.stream.sendto.destination";

    private final Set<Object> bindings = ConcurrentHashMap.newKeySet();
    private final ThreadLocal<Deque<BranchScope.Binding>> sends = ThreadLocal.withInitial(ArrayDeque::new);

    /** Records the outputs of a function if it is reactive. Call it before Stream binds it: a lookup resets its content type. */
    void register(BindableFunctionProxyFactory function, FunctionCatalog catalog) {
        FunctionInvocationWrapper target = catalog.lookup(function.getFunctionDefinition());
        if (target.isOutputTypePublisher() || function.getOutputs().size() > 1) {
            bindings.addAll(function.getOutputs());
        }
    }

    /** Returns the interceptor for an output binding, which must precede the checks of its sends. */
    ChannelInterceptor interceptor(Object binding) {
        boolean reactive = bindings.contains(binding);
        return new ChannelInterceptor() {
            @Override
            public Message<?> preSend(Message<?> message, MessageChannel channel) {
                boolean emitted = reactive || message.getHeaders().containsKey(DESTINATION_HEADER);
                sends.get().push(emitted && !belongsToTransaction() ? BranchScope.bindNone() : () -> {});
                return message;
            }

            @Override
            public void afterSendCompletion(
                    Message<?> message, MessageChannel channel, boolean sent, @Nullable Exception failure) {
                sends.get().pop().close();
            }
        };
    }

    /** In these cases a rejection aborts the transaction, so its caller learns of it. */
    private static boolean belongsToTransaction() {
        return BranchScope.current().isPresent()
                || ThreadBinding.strayThreadOrigin().isPresent();
    }
}
