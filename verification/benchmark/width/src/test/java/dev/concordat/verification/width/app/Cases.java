package dev.concordat.verification.width.app;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.Executors;
import java.util.function.IntConsumer;
import java.util.function.IntSupplier;
import java.util.function.IntUnaryOperator;
import java.util.function.ToIntFunction;
import java.util.stream.IntStream;
import org.springframework.core.task.AsyncTaskExecutor;
import org.springframework.util.Assert;
import org.springframework.util.function.ThrowingFunction;
import org.springframework.util.function.ThrowingSupplier;

/** The table of cases. */
final class Cases {

    /** A transaction has at most 64 branches. */
    private static final int STEPS = 60;

    private static final int LOCKS = 64;

    final Map<Case, Workload> all = new LinkedHashMap<>();

    private final Store store;
    private final Clients clients;
    private final Methods methods;

    /**
     * The code of a case.
     *
     * @param operation takes a size, and returns the number of writes that it has committed
     * @param proof shows that the starter has a part in the operation. It commits no write
     */
    record Workload(IntUnaryOperator operation, Runnable proof) {}

    Cases(
            Store store,
            Clients clients,
            Methods methods,
            Events events,
            Messages messages,
            PlainCaller plain,
            AsyncTaskExecutor executor) {
        this.store = store;
        this.clients = clients;
        this.methods = methods;
        addStatements();
        addCalls();
        addTasks(executor);
        both(Case.of("10 events with after-commit listeners", 10), local(writeAnd(reads(id -> events.publish(100)))));
        both(Case.of("10 messages", 10), local(writeAnd(reads(messages::send))));
        inside(Case.of("10 messages without a local transaction", 10), reads(messages::send));
        addFeatures(plain);
    }

    private void addStatements() {
        both(Case.of("JDBC query", 1).withTarget(), reads(store::read));
        both(Case.of("JDBC update in a local transaction", 1).withTarget(), local(writes(store::write)));
        both(Case.of("JDBC batch of 10 updates", 10), local(rows -> {
            store.writeBatch(rows);
            return rows;
        }));
        both(Case.of("JDBC query with 100 literals", 100), once(store::readAmong));
        both(Case.of("JPA query", 1), reads(store::readEntity));
        both(Case.of("JPA update of an entity", 1), local(writes(store::writeEntity)));
        both(Case.of("MyBatis query", 1), reads(store::readMapped));
        both(Case.of("MyBatis update", 1), local(writes(store::writeMapped)));
    }

    private void addCalls() {
        for (String client : clients.names()) {
            Case echo = Case.of(client + " call", 1).withoutDatabase();
            outside(client.equals(Clients.USUAL) ? echo.withTarget() : echo, reads(call(client, "echo")));
            inside(Case.of(client + " call that updates", 1), writes(call(client, "write")));
        }
        both(
                Case.of("call with 10 kB each way", 10_000).withoutDatabase(),
                once(length -> clients.call(Clients.USUAL, "echo 0 " + "x".repeat(length))));
        inside(Case.of("call that queries without a local transaction", 1), reads(call(Clients.USUAL, "read")));
        inside(Case.of("call that updates an entity", 1), writes(call(Clients.USUAL, "entity")));
        inside(Case.of("call that updates and publishes an event", 1), writes(call(Clients.USUAL, "event")));
    }

    private void addTasks(Executor bean) {
        Executor pool = Executors.newSingleThreadExecutor();
        outside(Case.of("query on a JDK pool", 1), reads(task(pool, store::read)));
        both(
                Case.of("update on an executor bean", 1),
                writes(task(bean, id -> store.inTransaction(() -> store.write(id)))));
    }

    private void addFeatures(PlainCaller plain) {
        // Without the starter, the repetition writes again.
        feature(
                Case.of("keyed method with 10 records, and its repetition", 10),
                lines -> {
                    String key = UUID.randomUUID().toString();
                    Assert.state(methods.keyed(key, lines).equals(methods.keyed(key, lines)), "The results differ");
                    return Services.HAS_STARTER ? 1 : 2;
                },
                () -> {});
        inside(Case.of("TCC try and confirm", 1).upTo(STEPS), writes(methods::reserve));
        within(methods::saga, Case.of("saga step", 1).upTo(STEPS), writes(methods::reserve));
        feature(
                Case.of("lock around an update", 1).upTo(LOCKS),
                count -> methods.locked(locks(count), () -> writes(store::write).applyAsInt(1)),
                () -> methods.locked(locks(1), () -> {
                    assertThat(ThrowingSupplier.of(plain::locks).get()).contains(locks(1));
                    return 0;
                }));
        feature(
                Case.of("consistent read with one call", 1),
                calls -> methods.snapshot(
                        () -> reads(call(Clients.USUAL, "read")).applyAsInt(calls)),
                () -> assertThatThrownBy(() -> methods.snapshot(
                        () -> writes(call(Clients.USUAL, "write")).applyAsInt(1))));
        // The commit succeeds only if that many calls have participated.
        feature(
                Case.of("plain REST caller's call that updates", 1),
                ThrowingFunction.of(plain::write)::apply,
                () -> {});
    }

    private void both(Case row, IntUnaryOperator operation) {
        outside(row, operation);
        inside(row, operation);
    }

    private void outside(Case row, IntUnaryOperator operation) {
        all.put(row, new Workload(operation, () -> {}));
    }

    private void inside(Case row, IntUnaryOperator operation) {
        within(methods::global, row, operation);
    }

    /** Adds an operation in a transaction. Its proof is an abort, which must undo it. */
    private void within(ToIntFunction<IntSupplier> transaction, Case row, IntUnaryOperator operation) {
        feature(row, size -> transaction.applyAsInt(() -> operation.applyAsInt(size)), () -> assertThatThrownBy(
                        () -> transaction.applyAsInt(() -> {
                            throw new CancellationException("After writes: " + operation.applyAsInt(row.size()));
                        }))
                .isInstanceOf(CancellationException.class));
    }

    private void feature(Case row, IntUnaryOperator operation, Runnable proof) {
        all.put(row.inside(), new Workload(operation, proof));
    }

    private IntUnaryOperator local(IntUnaryOperator operation) {
        return size -> {
            int[] written = new int[1];
            store.inTransaction(() -> written[0] = operation.applyAsInt(size));
            return written[0];
        };
    }

    private IntUnaryOperator writeAnd(IntUnaryOperator operation) {
        return size -> {
            store.write(0);
            return 1 + operation.applyAsInt(size);
        };
    }

    private IntConsumer call(String client, String command) {
        return id -> clients.call(client, command + " " + id);
    }

    private static IntConsumer task(Executor executor, IntConsumer unit) {
        return id -> CompletableFuture.runAsync(() -> unit.accept(id), executor).join();
    }

    private static List<String> locks(int count) {
        return IntStream.range(0, count).mapToObj(id -> "counter:" + id).toList();
    }

    /** Repeats a unit that writes one row. */
    private static IntUnaryOperator writes(IntConsumer unit) {
        return size -> {
            IntStream.range(0, size).forEach(unit);
            return size;
        };
    }

    /** Repeats a unit that writes no row. */
    private static IntUnaryOperator reads(IntConsumer unit) {
        return once(size -> IntStream.range(0, size).forEach(unit));
    }

    private static IntUnaryOperator once(IntConsumer operation) {
        return size -> {
            operation.accept(size);
            return 0;
        };
    }
}
