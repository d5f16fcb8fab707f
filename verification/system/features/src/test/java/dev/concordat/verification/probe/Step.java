package dev.concordat.verification.probe;

import java.io.Serializable;
import java.util.List;
import java.util.stream.Stream;

/** A step of a generated application. Steps form a tree whose leaves are writes. */
sealed interface Step extends Serializable {

    /** Returns the child steps, in order. */
    default List<Step> steps() {
        return List.of();
    }

    /** Whether this step injects no failure. */
    boolean isHarmless();

    /** Returns this step and all its descendants. */
    default Stream<Step> all() {
        return Stream.concat(Stream.of(this), steps().stream().flatMap(Step::all));
    }

    /** Writes one row, in the enclosing local transaction if there is one. */
    record Write(Store store, WriteMethod means) implements Step {
        @Override
        public boolean isHarmless() {
            // In a conversation, later work that does not choose its own schema is refused.
            return means.harmless && means != WriteMethod.SEARCH_PATH;
        }
    }

    /**
     * A local transaction.
     *
     * @param store the database
     * @param boundary the propagation
     * @param steps the work inside the transaction
     * @param end how the transaction ends
     * @param caught whether the caller continues after a failure
     */
    record Local(Store store, Boundary boundary, List<Step> steps, End end, boolean caught) implements Step {
        public Local {
            steps = List.copyOf(steps);
        }

        @Override
        public boolean isHarmless() {
            return end == End.RETURN && boundary != Boundary.READ_ONLY;
        }

        Local ending(End other) {
            return new Local(store, boundary, steps, other, caught);
        }
    }

    /**
     * A call to a service.
     *
     * @param service the callee
     * @param client the HTTP client
     * @param networkFault the network fault, if any
     * @param handler the kind of controller method
     * @param steps the steps that the callee executes
     * @param response the callee's response
     * @param caught whether the caller continues after a failure
     */
    record Call(
            Service service,
            Client client,
            NetworkFault networkFault,
            Handler handler,
            List<Step> steps,
            Response response,
            boolean caught)
            implements Step {
        public Call {
            steps = List.copyOf(steps);
        }

        @Override
        public boolean isHarmless() {
            return networkFault == NetworkFault.DIRECT && response == Response.DONE;
        }

        Call withResponse(Response other) {
            return new Call(service, client, networkFault, handler, steps, other, caught);
        }
    }

    /** Runs each step in its own thread and waits for all of them. */
    record Parallel(Threads threads, List<Step> steps) implements Step {
        public Parallel {
            steps = List.copyOf(steps);
        }

        @Override
        public boolean isHarmless() {
            return threads.harmless;
        }
    }

    /** A step that fails on the first attempt and is retried. */
    record Retry(Step step) implements Step {
        @Override
        public List<Step> steps() {
            return List.of(step);
        }

        @Override
        public boolean isHarmless() {
            return false;
        }
    }

    /**
     * A global scope nested in the current one.
     *
     * @param scope the propagation
     * @param steps the work inside the scope
     * @param fails whether the scope throws at its end, which its caller catches
     */
    record SeparateScope(Scope scope, List<Step> steps, boolean fails) implements Step {
        public SeparateScope {
            steps = List.copyOf(steps);
        }

        @Override
        public boolean isHarmless() {
            return !fails;
        }
    }

    /**
     * An operation of the ticket shop.
     *
     * @param operation the operation
     * @param draft the draft ticket that it pays, or an empty string
     * @param steps the work between the change of that ticket and its save
     */
    record Ticketing(TicketOperation operation, String draft, List<Step> steps) implements Step {

        public Ticketing {
            steps = List.copyOf(steps);
        }

        @Override
        public boolean isHarmless() {
            return operation != TicketOperation.RESERVE_SOLD_OUT;
        }
    }

    /** A database of a service. */
    enum Store {
        DEFAULT,
        SECOND,
        TENANT_A,
        TENANT_B
    }

    /** How a row is written. */
    enum WriteMethod {
        JDBC(true),
        JPA(true),
        BATCH(true),
        /** A {@code select} of a function that writes. */
        FUNCTION(true),
        /** A query and a write in one string. */
        TWO_IN_ONE(true),
        /** After {@code set local role}. */
        ROLE(true),
        /** After {@code set local search_path}. */
        SEARCH_PATH(true),
        /** Followed by a {@code commit} that is sent as SQL. */
        RAW_COMMIT(false),
        /** Outside of a local transaction. */
        AUTO_COMMIT(false),
        /** Outside of a local transaction, by {@code select} of a function. */
        AUTO_COMMIT_FUNCTION(false),
        /** The first of the means that only {@linkplain PlanOptions#mixed() mixed} plans use. */
        MYBATIS(true),
        /** A message that is sent in a local transaction. */
        MESSAGE(true),
        /** A message that is sent outside of a local transaction. */
        LONE_MESSAGE(true),
        /** A TCC branch in the default database. */
        TCC(true),
        TCC_FAILING(false),
        /** An external TCC branch in the second database. */
        EXTERNAL_TCC(true),
        EXTERNAL_TCC_FAILING(false);

        final boolean harmless;

        WriteMethod(boolean harmless) {
            this.harmless = harmless;
        }

        boolean isTcc() {
            return this == TCC || this == TCC_FAILING || this == EXTERNAL_TCC || this == EXTERNAL_TCC_FAILING;
        }

        /** Whether the write is possible only where no local transaction is open. */
        boolean isOutside() {
            return this == AUTO_COMMIT || this == AUTO_COMMIT_FUNCTION || this == LONE_MESSAGE;
        }

        /** Returns the database that this means writes when the plan has chosen the given one. */
        Store store(Store chosen) {
            return switch (this) {
                case TCC, TCC_FAILING -> Store.DEFAULT;
                case EXTERNAL_TCC, EXTERNAL_TCC_FAILING -> Store.SECOND;
                default -> chosen;
            };
        }
    }

    /** Spring's propagation of a local transaction. */
    enum Boundary {
        REQUIRED,
        REQUIRES_NEW,
        NESTED,
        READ_ONLY
    }

    /** How a local transaction or the whole plan ends. */
    enum End {
        RETURN,
        THROW,
        ROLLBACK_ONLY,
        /** A statement fails, and the application swallows the exception. */
        SWALLOWED_ERROR,
        /** The session is killed before the end. */
        KILLED
    }

    /** The probe's services. */
    enum Service {
        SHOP,
        STOCK,
        /** Has no web server, so it only begins plans. */
        WORKER;

        /** The services that a plan can call. */
        static final List<Service> CALLABLE = List.of(SHOP, STOCK);
    }

    /** The client that makes a call. */
    enum Client {
        REST_CLIENT,
        REST_TEMPLATE,
        HTTP_INTERFACE,
        WEB_CLIENT,
        FEIGN,
        GRPC,
        /** The call is made in the {@code flatMap} of another call. */
        WEB_CLIENT_CHAIN,
        /** The call is made in OkHttp's callback for another call. */
        RETROFIT_CHAIN
    }

    /** The network fault that a call suffers, if any. */
    enum NetworkFault {
        DIRECT,
        RESPONSE_LOST,
        /** The callee executes the call, and a proxy returns 502. */
        BAD_GATEWAY,
        /** A proxy sends the call twice and returns the first response. */
        TWICE_FIRST,
        /** A proxy sends the call twice and returns the second response. */
        TWICE_SECOND,
        UNREACHABLE
    }

    /** The kind of controller method that handles a call. */
    enum Handler {
        PLAIN,
        CALLABLE,
        FUTURE
    }

    /** The response that a callee returns after its work. */
    enum Response {
        DONE,
        /** 500. */
        FAILED,
        /** 409. */
        CONFLICT,
        /** 200, although something failed. */
        SWALLOWED,
        /** 303, to a URL that returns 200. */
        SEE_OTHER
    }

    /** How work is submitted to other threads. */
    enum Threads {
        ASYNC(true),
        EXECUTOR(true),
        /** A plain thread, with no mechanism that could propagate the transaction. */
        STRAY(false),
        /** The first of the threads without a context that only {@link PlanOptions#contextless()} has. */
        COMMON_POOL(false),
        PARALLEL_STREAM(false),
        /** A JDK pool that is not wrapped, and whose threads are older than the transaction. */
        JDK_POOL(false);

        final boolean harmless;

        Threads(boolean harmless) {
            this.harmless = harmless;
        }
    }

    /** How an inner global scope relates to the outer one. */
    enum Scope {
        REQUIRED,
        REQUIRES_NEW,
        NOT_SUPPORTED
    }
}
