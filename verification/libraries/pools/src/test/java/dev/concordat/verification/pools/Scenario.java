package dev.concordat.verification.pools;

import static dev.concordat.participant.GlobalTransactionOptions.DEFAULTS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.springframework.transaction.TransactionDefinition.ISOLATION_DEFAULT;
import static org.springframework.transaction.TransactionDefinition.ISOLATION_SERIALIZABLE;

import dev.concordat.participant.GlobalTransactionOptions;
import dev.concordat.participant.GlobalTransactionTemplate;
import dev.concordat.participant.Prepare;
import dev.concordat.participant.lock.DistributedLocks;
import dev.concordat.participant.lock.FencingTokens;
import dev.concordat.participant.lock.TimedLock;
import java.time.Duration;
import org.springframework.dao.DataAccessException;
import org.springframework.jdbc.core.ConnectionCallback;
import org.springframework.jms.core.JmsTemplate;

/** The uses of the starter that every pool must support. Each checks its own result. */
enum Scenario {
    COMMIT,
    ABORT,
    READ_ONLY,
    FAILED_STATEMENT,
    CONVERSATION_COMMIT,
    CONVERSATION_ABORT,
    CONVERSATION_WITH_ISOLATION,
    CONVERSATION_WITH_SCHEMA,
    CONVERSATION_WITH_SESSION_STATE,
    ONE_PHASE_COMMIT,
    LOCKS,
    IDEMPOTENCY_KEY,
    TCC,
    OUTBOX,
    CONSISTENT_READ;

    static final GlobalTransactionOptions CONVERSATION = DEFAULTS.withPrepare(Prepare.ON_REQUEST);
    private static final GlobalTransactionOptions EARLY_PREPARE = DEFAULTS.withPrepare(Prepare.ON_RETURN);

    void run(ShopOnPool shop) {
        String note = name();
        switch (this) {
            case COMMIT -> {
                shop.commit(EARLY_PREPARE, () -> shop.write(note));
                shop.assertStored(note, 1);
            }
            case ABORT -> {
                shop.abort(EARLY_PREPARE, () -> shop.write(note));
                shop.assertStored(note, 0);
            }
            case READ_ONLY ->
                shop.commit(DEFAULTS, () -> {
                    shop.local(
                            ISOLATION_SERIALIZABLE,
                            true,
                            () -> assertThat(shop.read(note)).isZero());
                    assertThat(shop.read(note)).isZero();
                });
            case FAILED_STATEMENT ->
                assertThatThrownBy(() -> shop.commit(DEFAULTS, () -> shop.local(() -> shop.insert("x".repeat(101)))))
                        .isInstanceOf(DataAccessException.class);
            case CONVERSATION_COMMIT -> {
                shop.commit(CONVERSATION, () -> converse(shop, note, ISOLATION_DEFAULT));
                shop.assertStored(note, 2);
            }
            case CONVERSATION_ABORT -> {
                shop.abort(CONVERSATION, () -> converse(shop, note, ISOLATION_DEFAULT));
                shop.assertStored(note, 0);
            }
            case CONVERSATION_WITH_ISOLATION -> {
                shop.commit(CONVERSATION, () -> converse(shop, note, ISOLATION_SERIALIZABLE));
                shop.assertStored(note, 2);
            }
            case CONVERSATION_WITH_SCHEMA -> chooseSchema(shop, note);
            case CONVERSATION_WITH_SESSION_STATE -> discardConnection(shop, note);
            case ONE_PHASE_COMMIT -> {
                shop.bean(GlobalTransactionTemplate.class).execute(CONVERSATION, transaction -> {
                    shop.write(note);
                    return true;
                });
                shop.assertStored(note, 1);
            }
            case LOCKS -> lock(shop, note);
            case IDEMPOTENCY_KEY -> {
                shop.commit(DEFAULTS.withIdempotencyKey(note), () -> shop.write(note));
                shop.commit(DEFAULTS.withIdempotencyKey(note), () -> shop.write(note));
                shop.assertStored(note, 1);
            }
            case TCC -> reserve(shop);
            case OUTBOX -> send(shop);
            case CONSISTENT_READ -> readConsistently(shop, note);
        }
    }

    private static void converse(ShopOnPool shop, String note, int isolation) {
        shop.local(isolation, false, () -> shop.insert(note));
        shop.local(isolation, true, () -> assertThat(shop.read(note)).isOne());
        shop.local(isolation, false, () -> shop.insert(note));
    }

    /** On PostgreSQL, this shortens the search path. The drivers of MySQL and MariaDB ignore it. */
    private static void chooseSchema(ShopOnPool shop, String note) {
        shop.commit(
                CONVERSATION,
                () -> shop.local(() -> {
                    shop.jdbc.execute((ConnectionCallback<Boolean>) connection -> {
                        connection.setSchema("public");
                        return true;
                    });
                    shop.insert(note);
                }));
        shop.assertStored(note, 1);
    }

    /** The starter cannot undo a session setting of the application, so it must destroy the connection. */
    private static void discardConnection(ShopOnPool shop, String note) {
        shop.commit(
                CONVERSATION,
                () -> shop.local(() -> {
                    shop.insert(note);
                    String product = shop.jdbc.execute((ConnectionCallback<String>)
                            connection -> connection.getMetaData().getDatabaseProductName());
                    shop.jdbc.execute(
                            "PostgreSQL".equals(product) ? "set lock_timeout = 77000" : "set lock_wait_timeout = 77");
                }));
        shop.assertStored(note, 1);
    }

    private static void lock(ShopOnPool shop, String note) {
        FencingTokens tokens = shop.bean(FencingTokens.class);
        shop.commit(DEFAULTS.withLocks(note), () -> shop.write(note));
        try (TimedLock lock = shop.bean(DistributedLocks.class)
                .tryAcquire("timed", Duration.ofMinutes(1))
                .orElseThrow()) {
            shop.local(() -> {
                tokens.check(lock);
                shop.insert(note);
            });
        }
        shop.assertStored(note, 2);
    }

    private static void reserve(ShopOnPool shop) {
        Shop.Seats seats = shop.bean(Shop.Seats.class);
        shop.commit(DEFAULTS, () -> seats.reserve("a"));
        shop.abort(DEFAULTS, () -> seats.reserve("b"));
        shop.commit(DEFAULTS, () -> seats.hold("c"));
        shop.assertStored("a confirmed", 1);
        shop.assertStored("b cancelled", 1);
        shop.assertStored("c held", 1);
    }

    private static void send(ShopOnPool shop) {
        JmsTemplate jms = shop.bean(JmsTemplate.class);
        shop.abort(DEFAULTS, () -> jms.convertAndSend("queue", "aborted"));
        shop.commit(DEFAULTS, () -> jms.convertAndSend("queue", "held"));
        shop.commit(DEFAULTS, () -> shop.local(() -> jms.convertAndSend("queue", "in a branch")));
        ShopOnPool.eventually(() -> {
            assertThat(shop.inspector.count("concordat_outbox")).isZero();
            assertThat(shop.bean(Shop.Broker.class).published).hasValue(2);
        });
    }

    static void readConsistently(ShopOnPool shop, String note) {
        shop.write(note);
        shop.bean(GlobalTransactionTemplate.class).execute(DEFAULTS.withSnapshot("shop"), transaction -> {
            assertThat(shop.read(note)).isOne();
            shop.local(
                    ISOLATION_DEFAULT, false, () -> assertThat(shop.read(note)).isOne());
            return true;
        });
    }
}
