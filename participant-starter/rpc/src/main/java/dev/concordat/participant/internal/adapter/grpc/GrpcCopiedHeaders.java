package dev.concordat.participant.internal.adapter.grpc;

import dev.concordat.participant.internal.transaction.outgoing.CopiedHeaders;
import io.grpc.CallOptions;
import io.grpc.ClientStreamTracer;
import io.grpc.Metadata;
import java.util.Map;

/** Removes {@link CopiedHeaders} from a gRPC call without a branch. Only a stream tracer runs after all interceptors. */
final class GrpcCopiedHeaders extends ClientStreamTracer.Factory {

    private volatile CopiedHeaders copies;

    GrpcCopiedHeaders(CopiedHeaders copies) {
        this.copies = copies;
    }

    CallOptions addTo(CallOptions options) {
        return copies.arePossible() ? options.withStreamTracerFactory(this) : options;
    }

    /** Sets the header of the call itself, before the call starts. */
    void setOwn(Map<String, String> header) {
        copies = copies.withAdapterHeader(header);
    }

    @Override
    public ClientStreamTracer newClientStreamTracer(ClientStreamTracer.StreamInfo info, Metadata headers) {
        copies.replacement(name -> GrpcMapping.values(headers, name))
                .ifPresent(kept -> GrpcMapping.replace(headers, kept));
        return new ClientStreamTracer() {};
    }
}
