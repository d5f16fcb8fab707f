package dev.concordat.participant.internal.adapter.grpc;

import dev.concordat.participant.internal.support.OptOut;
import dev.concordat.participant.internal.transaction.incoming.ParticipantMarker;
import dev.concordat.participant.internal.transaction.incoming.Problem;
import io.grpc.CallOptions;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/** Maps the headers and status codes of the HTTP contract to gRPC metadata and statuses. */
public final class GrpcMapping {

    /** The trailer with the last part of a problem's type. */
    public static final String PROBLEM = "concordat-problem";

    /** The problem of a call that reached another instance than the one that holds its conversation or snapshot. */
    public static final String HELD_ELSEWHERE = "held-elsewhere";

    /** The trailer in which an instance that returns {@link #HELD_ELSEWHERE} names itself. */
    public static final String INSTANCE = "concordat-instance";

    /** Marks a call that is never started. The starter's interceptor sets its value, to show that a channel has it. */
    public static final CallOptions.Key<AtomicBoolean> PROBE = CallOptions.Key.create("concordat-probe");

    /** Explains why a streaming call is rejected. */
    public static final String STREAMS_ARE_READ_ONLY = "streaming gRPC calls are read-only during a global transaction."
            + " Write with unary calls, or give up atomicity by calling from " + OptOut.METHOD;

    private GrpcMapping() {}

    /** Returns all values of a header. */
    public static List<String> values(Metadata metadata, String name) {
        List<String> values = new ArrayList<>();
        Iterable<String> found = metadata.getAll(key(name));
        if (found != null) {
            found.forEach(values::add);
        }
        return values;
    }

    /** Returns the last value of a header. */
    public static @Nullable String value(Metadata metadata, String name) {
        return metadata.get(key(name));
    }

    /** Replaces all of Concordat's headers, because an application may have copied those of another call. */
    public static void replace(Metadata metadata, Map<String, String> headers) {
        for (String name : metadata.keys()) {
            if (name.startsWith("concordat-") && !name.endsWith(Metadata.BINARY_HEADER_SUFFIX)) {
                metadata.discardAll(key(name));
            }
        }
        headers.forEach((name, value) -> metadata.put(key(name), value));
    }

    /** Returns a copy. Metadata is not thread-safe, and belongs to gRPC once it is passed on. */
    public static Metadata copy(Metadata metadata) {
        Metadata copy = new Metadata();
        copy.merge(metadata);
        return copy;
    }

    /** Returns a copy of a response's headers with the {@link ParticipantMarker}. */
    public static Metadata withMarker(Metadata headers) {
        Metadata marked = copy(headers);
        marked.put(key(ParticipantMarker.NAME), ParticipantMarker.VALUE);
        return marked;
    }

    /** Returns whether a response's headers have the {@link ParticipantMarker}. */
    public static boolean hasMarker(Metadata headers) {
        return ParticipantMarker.isIn(values(headers, ParticipantMarker.NAME));
    }

    private static Metadata.Key<String> key(String name) {
        return Metadata.Key.of(name, Metadata.ASCII_STRING_MARSHALLER);
    }

    /** Returns an HTTP method that is as safe as this one. */
    public static String httpMethod(MethodDescriptor<?, ?> method) {
        return method.isSafe() ? "GET" : "POST";
    }

    /** Returns an HTTP status code with the same consequences for the transaction. */
    public static int httpStatus(Status status) {
        return switch (status.getCode()) {
            case OK -> 200;
            case UNAVAILABLE -> 503;
            case DEADLINE_EXCEEDED, CANCELLED -> 504;
            default -> 500;
        };
    }

    /** Returns the status of a call that the caller's starter fails. */
    public static Status aborted(Exception cause) {
        return Status.ABORTED.withDescription(cause.getMessage()).withCause(cause);
    }

    /** Returns the status that reports a problem. */
    public static Status status(Problem problem) {
        Status status = switch (problem.status()) {
            case Problem.BAD_REQUEST -> Status.INVALID_ARGUMENT;
            case Problem.FORBIDDEN -> Status.PERMISSION_DENIED;
            case Problem.NOT_IMPLEMENTED -> Status.UNIMPLEMENTED;
            case Problem.UNAVAILABLE -> Status.UNAVAILABLE;
            default -> Status.FAILED_PRECONDITION;
        };
        return status.withDescription(problem.slug() + ": " + problem.detail());
    }
}
