package dev.concordat.participant.internal.adapter.grpc;

import dev.concordat.participant.internal.support.LibraryMember;
import dev.concordat.participant.internal.transaction.outgoing.ApplicationCall;
import dev.concordat.participant.internal.transaction.outgoing.OutgoingCall;
import io.grpc.ClientCall;
import io.grpc.ForwardingClientCallListener.SimpleForwardingClientCallListener;
import io.grpc.Metadata;
import io.grpc.Status;
import java.lang.reflect.Field;
import java.net.URI;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.springframework.util.ReflectionUtils;

/**
 * Observes what a stub receives for a unary call, after the interceptors that run before the starter's. gRPC has no hook there,
 * so this replaces the stub's listener in the fields of those interceptors. A call that they repeat finds the same instance.
 * Thread-safe.
 */
final class GrpcStubResult<R> extends SimpleForwardingClientCallListener<R> {

    private final ApplicationCall whole = new ApplicationCall();
    private int messages;
    private volatile @Nullable String failure;

    private GrpcStubResult(ClientCall.Listener<R> stub) {
        super(stub);
    }

    /** Returns empty if the listener is the stub's own, or does not lead to one. */
    static Optional<GrpcStubResult<?>> above(ClientCall.Listener<?> listener) {
        Search search = new Search();
        search.visit(listener);
        return Optional.ofNullable(search.found);
    }

    /** Adds an attempt whose response is recorded. The stub may have failed already, as at an interceptor's timeout. */
    void add(OutgoingCall attempt, URI address) {
        whole.add(attempt);
        whole.checkRepeat(attempt, "POST", address);
        String problem = failure;
        if (problem != null) {
            whole.discard(problem);
        }
    }

    @Override
    public void onMessage(R message) {
        messages++;
        super.onMessage(message);
    }

    @Override
    public void onClose(Status status, Metadata trailers) {
        if (!status.isOk() || messages != 1) {
            String problem = "an interceptor returned " + status.getCode() + " with " + messages + " responses";
            failure = problem;
            whole.discard(problem);
        } else {
            whole.onSuccess();
        }
        super.onClose(status, trailers);
    }

    /** Follows the fields that hold listeners and calls. */
    private static final class Search {

        private final Set<Object> visited = Collections.newSetFromMap(new IdentityHashMap<>());
        private @Nullable GrpcStubResult<?> found;

        void visit(@Nullable Object node) {
            if (node instanceof GrpcStubResult<?> installed) {
                found = installed;
            } else if ((node instanceof ClientCall.Listener || node instanceof ClientCall)
                    && !isIn(node, "io.grpc.stub.ClientCalls")
                    && !isIn(node, "io.grpc.internal.")
                    && !(node instanceof GrpcUnaryCall)
                    && visited.add(node)) {
                LibraryMember.fieldsOf(node).forEach(field -> visit(node, field));
            }
        }

        private void visit(Object owner, Field field) {
            Object value = ReflectionUtils.getField(field, owner);
            if (value instanceof ClientCall.Listener<?> stub
                    && isIn(stub, "io.grpc.stub.ClientCalls")
                    && field.getType().isAssignableFrom(GrpcStubResult.class)) {
                if (found == null) {
                    found = new GrpcStubResult<>(stub);
                }
                if (found.delegate().equals(stub)) {
                    ReflectionUtils.setField(field, owner, found);
                }
            } else {
                visit(value);
            }
        }

        private static boolean isIn(Object node, String prefix) {
            return node.getClass().getName().startsWith(prefix);
        }
    }
}
