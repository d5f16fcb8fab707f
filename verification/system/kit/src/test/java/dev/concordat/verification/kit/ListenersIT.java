package dev.concordat.verification.kit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;
import static org.springframework.transaction.event.TransactionPhase.AFTER_COMMIT;
import static org.springframework.transaction.event.TransactionPhase.BEFORE_COMMIT;

import dev.concordat.participant.BranchRefusedException;
import dev.concordat.participant.GlobalTransactionAbortedException;
import dev.concordat.participant.GlobalTransactionContext;
import dev.concordat.participant.GlobalTransactionOptions;
import dev.concordat.participant.GlobalTransactionTemplate;
import dev.concordat.participant.Prepare;
import dev.concordat.participant.internal.transaction.context.CallbackThreads;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Queue;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.cache.Cache;
import org.springframework.cache.concurrent.ConcurrentMapCacheManager;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.web.client.HttpServerErrorException;

/** Tests listeners and caches in three services.  */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Tag("slow")
class ListenersIT {

    /** Shorter than a transaction's timeout, after which an undecided transaction counts as aborted. */
    private static final Duration LIMIT = Duration.ofSeconds(20);

    private final EventService shop = EventService.withDatabase("event-shop", "concordat.one-phase-commit=true");
    private final EventService stock = EventService.withDatabase("event-stock");
    private final EventService otherStock = stock.startReplica();
    private final EventService mail = EventService.withoutDatabase("event-mail");
    private final List<String> observed = new CopyOnWriteArrayList<>();
    private String item = "";

    @BeforeEach
    void reset() {
        List.of(shop, stock, otherStock, mail)
                .forEach(service -> service.received().clear());
        observed.clear();
        item = UUID.randomUUID().toString();
    }

    @AfterAll
    void stop() {
        List.of(shop, stock, otherStock, mail).forEach(EventService::close);
    }

    private static void run(EventService initiator, Prepare prepare, Runnable work) {
        initiator
                .context()
                .getBean(GlobalTransactionTemplate.class)
                .execute(GlobalTransactionOptions.DEFAULTS.withPrepare(prepare), transaction -> {
                    work.run();
                    return true;
                });
    }

    private void commit(Runnable work) {
        run(shop, Prepare.DEFAULT, work);
    }

    private void abort(Runnable work) {
        assertThatThrownBy(() -> commit(() -> {
                    work.run();
                    fail();
                }))
                .hasMessage("planned");
    }

    private static void fail() {
        throw new IllegalStateException("planned");
    }

    private static void callAndCatch(EventService service, Runnable work) {
        assertThatThrownBy(() -> service.call(() -> {
                    work.run();
                    fail();
                }))
                .isInstanceOf(HttpServerErrorException.class);
    }

    private static void assertReceives(EventService service, String... events) {
        await().pollInterval(Duration.ofMillis(20))
                .atMost(LIMIT)
                .until(() -> service.received().size() >= events.length);
        assertThat(service.received()).containsExactly(events);
    }

    private void publishWithoutWriting() {
        shop.publish("a");
        shop.inTransaction(() -> shop.publish("b"));
        stock.call(() -> stock.inTransaction(() -> stock.publish(stock.count(item))));
        mail.call(() -> mail.publish("c"));
        mail.call(() -> mail.publish("d"));
        assertThat(List.of(shop.received(), stock.received(), mail.received())).allMatch(List::isEmpty);
    }

    @ParameterizedTest
    @EnumSource(names = {"DEFAULT", "ON_RETURN"})
    void listenersFollowACommitInWhichNothingWrites(Prepare prepare) {
        run(shop, prepare, this::publishWithoutWriting);

        assertThat(shop.received()).containsExactly("committed a", "committed b");
        assertReceives(stock, "committed 0");
        assertReceives(mail, "committed c", "committed d");
    }

    private void inSaga(Runnable work) {
        shop.context()
                .getBean(GlobalTransactionTemplate.class)
                .execute(GlobalTransactionOptions.DEFAULTS.withSaga(), saga -> {
                    work.run();
                    return true;
                });
    }

    @Test
    void sagaRejectsAListenerWhoseLocalTransactionWritesNothing() {
        assertThatThrownBy(() -> inSaga(() -> shop.inTransaction(() -> shop.publish("a"))))
                .hasMessageContainingAll("wrote nothing", "confirm handler");
        assertThatThrownBy(() -> inSaga(() -> stock.call(() -> stock.inTransaction(() -> stock.publish("b")))))
                .isInstanceOf(HttpServerErrorException.class);

        assertThat(shop.received()).containsExactly("rolled back a");
        assertThat(stock.received()).containsExactly("rolled back b");
    }

    @Test
    void sagaRejectsAnEventWithoutALocalTransaction() {
        assertThatThrownBy(() -> inSaga(
                        () -> shop.context().publishEvent(new EventService.CompletionEvent(() -> observed.add("ran")))))
                .hasMessageContaining("has no local transaction");

        assertThat(observed).isEmpty();
    }

    @Test
    void sagaRunsTheListenerOfALocalTransactionThatWritesAfterItsOutcome() {
        inSaga(() -> {
            shop.inTransaction(() -> {
                shop.insert(item);
                shop.publish("a");
            });
            assertThat(shop.received()).isEmpty();
        });

        assertReceives(shop, "committed a");
    }

    @Test
    void listenersFollowAnAbortInWhichNothingWrites() {
        abort(this::publishWithoutWriting);

        assertThat(shop.received()).containsExactly("rolled back a", "rolled back b");
        assertReceives(stock, "rolled back 0");
        assertReceives(mail, "rolled back c", "rolled back d");
    }

    @Test
    void serviceWithoutADatabaseAloneForcesTheDecision() {
        abort(() -> mail.call(() -> mail.publish("a")));
        assertReceives(mail, "rolled back a");

        commit(() -> mail.call(() -> mail.publish("b")));
        assertReceives(mail, "rolled back a", "committed b");
    }

    @ParameterizedTest
    @EnumSource(names = {"DEFAULT", "ON_RETURN"})
    void listenersSeeTheCommittedRowsAndKeepTheirOrder(Prepare prepare) {
        run(shop, prepare, () -> {
            shop.publish("a", AFTER_COMMIT, () -> observed.add(stock.count(item)));
            stock.call(() -> {
                stock.publish("b", AFTER_COMMIT, () -> observed.add(stock.count(item)));
                stock.inTransaction(() -> {
                    stock.insert(item);
                    stock.publish("c");
                });
                stock.publish("d");
            });
        });

        assertReceives(stock, "committed b", "committed c", "committed d");
        assertThat(observed).containsExactly("1", "1");
    }

    @ParameterizedTest
    @EnumSource(names = {"DEFAULT", "ON_RETURN"})
    void listenersFollowAOnePhaseCommit(Prepare prepare) {
        run(
                shop,
                prepare,
                () -> shop.inTransaction(() -> {
                    shop.insert(item);
                    shop.publish("a", AFTER_COMMIT, () -> observed.add(shop.count(item)));
                }));

        assertThat(observed).containsExactly("1");
    }

    @Test
    void callsThatWriteNeedNoBranchesForTheirListeners() {
        List<String> names = IntStream.range(0, 70).mapToObj(String::valueOf).toList();

        commit(() -> names.forEach(name -> stock.call(() -> {
            stock.insert(item + name);
            stock.publish(name);
        })));

        assertReceives(stock, names.stream().map(name -> "committed " + name).toArray(String[]::new));
    }

    @ParameterizedTest
    @ValueSource(strings = {"write", "query", "no statement"})
    void onlyTheReturnedExecutionOfARepeatedCallCommitsItsEvents(String work) throws IOException {
        Queue<EventService> instances = new ConcurrentLinkedQueue<>(List.of(otherStock, stock));
        Supplier<String> handler = () -> {
            EventService instance = instances.remove();
            instance.inTransaction(() -> {
                if (work.equals("write")) {
                    instance.insert(item + instances.size());
                } else if (work.equals("query")) {
                    instance.count(item);
                }
                instance.publish("a");
                TransactionSynchronizationManager.registerSynchronization(new TransactionSynchronization() {
                    @Override
                    public void afterCommit() {
                        observed.add(instance.url());
                    }
                });
            });
            return "done";
        };

        try (RepeatingProxy proxy = new RepeatingProxy(otherStock.url(), stock.url())) {
            commit(() -> {
                shop.query(proxy.url(), handler);
                stock.call(() -> stock.publish("b" + stock.count(item)));
            });
        }

        assertReceives(stock, "committed a", "committed b0");
        assertReceives(otherStock, "rolled back a");
        assertThat(observed).containsExactly(stock.url());
        assertThat(stock.count(item + 0)).isEqualTo(work.equals("write") ? "1" : "0");
        assertThat(stock.count(item + 1)).isEqualTo("0");
    }

    @Test
    void callDoesNotShareTheOutcomeOfAnUndoneOne() {
        commit(() -> {
            stock.call(() -> stock.insert(item));
            callAndCatch(stock, () -> {
                stock.insert(item + "outer");
                stock.call(() -> stock.publish("a" + stock.count(item)));
            });
            stock.call(() -> stock.publish("b" + stock.count(item)));
        });

        assertReceives(stock, "rolled back a1", "committed b1");
    }

    @Test
    void eventsOfAFailedCallAndOfItsCalleesAreRolledBack() {
        commit(() -> {
            shop.insert(item);
            callAndCatch(stock, () -> {
                stock.publish("a");
                mail.call(() -> mail.publish("b"));
            });
        });

        assertThat(shop.count(item)).isEqualTo("1");
        assertReceives(stock, "rolled back a");
        assertReceives(mail, "rolled back b");
    }

    @Test
    void eventsOfANestedCallAreUndoneWithTheEnclosingOne() {
        commit(() -> {
            stock.call(() -> stock.insert(item));
            callAndCatch(stock, () -> {
                stock.insert(item + "outer");
                stock.call(() -> {
                    stock.insert(item + "inner");
                    stock.publish("a");
                });
            });
        });

        assertThat(List.of(stock.count(item), stock.count(item + "inner"))).containsExactly("1", "0");
        assertReceives(stock, "rolled back a");
    }

    @Test
    void callBackToTheInitiatorLearnsACommitWithoutWrites() {
        commit(() -> {
            shop.count(item);
            shop.call(() -> shop.publish(shop.count(item)));
        });

        assertReceives(shop, "committed 0");
    }

    @Test
    void heldBranchThatVotesReadOnlyLearnsTheCommit() {
        commit(() -> List.of("a", "b").forEach(name -> stock.call(() -> stock.publish(name + stock.count(item)))));

        assertReceives(stock, "committed a0", "committed b0");
    }

    @Test
    void eventsOfARolledBackLocalTransactionAreRolledBack() {
        commit(() -> {
            shop.local().executeWithoutResult(status -> {
                shop.publish("a");
                status.setRollbackOnly();
            });
            shop.publish("b");
        });

        assertThat(shop.received()).containsExactly("rolled back a", "committed b");
    }

    @Test
    void beforeCommitListenerRunsInsideTheTransactionUnlessItFails() {
        abort(() -> shop.publish("a", BEFORE_COMMIT, () -> observed.add("ran")));
        commit(() -> {
            shop.publish("b", BEFORE_COMMIT, () -> shop.insert(item));
            stock.call(() -> stock.publish("c", BEFORE_COMMIT, () -> stock.insert(item)));
        });

        assertThat(observed).isEmpty();
        assertThat(List.of(shop.count(item), stock.count(item))).containsOnly("1");
        assertReceives(stock, "committed c");
    }

    @Test
    void failingBeforeCommitListenerAborts() {
        assertThatThrownBy(() -> commit(() -> {
                    shop.insert(item);
                    shop.publish("a", BEFORE_COMMIT, ListenersIT::fail);
                }))
                .hasMessage("planned");
        assertThatThrownBy(() -> commit(() -> {
                    shop.insert(item);
                    mail.call(() -> mail.publish("b", BEFORE_COMMIT, ListenersIT::fail));
                }))
                .isInstanceOf(GlobalTransactionAbortedException.class);

        assertThat(shop.count(item)).isEqualTo("0");
        assertReceives(mail, "rolled back b");
    }

    @Test
    void listenersGetTheThreadLocalsOfTheirPublisherInAnInitiatorAndACallee() {
        Runnable observe = () -> observed.add(EventService.TENANT.get() + " "
                + GlobalTransactionContext.current().isPresent());
        Runnable work = () -> stock.inTransaction(() -> {
            stock.insert(UUID.randomUUID().toString());
            EventService.TENANT.set("publisher");
            stock.publish("a", AFTER_COMMIT, observe);
            EventService.TENANT.remove();
            stock.publish("b", AFTER_COMMIT, observe);
            EventService.TENANT.set("committer");
            TransactionSynchronizationManager.registerSynchronization(new TransactionSynchronization() {
                @Override
                public void afterCommit() {
                    observe.run();
                }
            });
        });
        Runnable request = () -> {
            work.run();
            EventService.TENANT.remove();
        };

        run(stock, Prepare.DEFAULT, request);
        assertReceives(stock, "committed a", "committed b");
        commit(() -> stock.call(request));
        assertReceives(stock, "committed a", "committed b", "committed a", "committed b");

        List<String> once = List.of("committer false", "publisher false", "null false");
        assertThat(observed.subList(0, 3)).isEqualTo(once);
        assertThat(observed.subList(3, observed.size())).isEqualTo(once);
    }

    private String cachedCount() {
        return mail.query(() ->
                mail.values().get(item, () -> stock.query(() -> stock.values().get(item, () -> stock.count(item)))));
    }

    @Test
    void cachesKeepNothingOfAnAbortedConversationThatTheStockBegins() {
        assertThatThrownBy(() -> run(stock, Prepare.ON_REQUEST, () -> {
                    stock.insert(item);
                    assertThat(cachedCount()).isEqualTo("1");
                    fail();
                }))
                .hasMessage("planned");

        assertThat(cachedCount()).isEqualTo("0");
    }

    @Test
    void evictedValueThatAnotherRequestStoresAgainIsNeverServed() {
        commit(() -> {
            mail.call(() -> {
                stock.call(() -> {
                    stock.insert(item);
                    stock.values().evict(item);
                });
                mail.values().evict(item);
            });
            GlobalTransactionContext.outside(() -> {
                        assertThat(cachedCount()).isEqualTo("0");
                    })
                    .run();
            assertThat(cachedCount()).isEqualTo("1");
        });

        assertThat(cachedCount()).isEqualTo("1");
        await().atMost(LIMIT)
                .until(() -> stock.values()
                        .get(item, () -> "1")
                        .equals(stock.values().get(item, () -> "miss")));
        assertThat(cachedCount()).isEqualTo("1");
    }

    @ParameterizedTest
    @EnumSource(names = {"DEFAULT", "ON_RETURN"})
    void methodReturnsAfterTheListenersOfItsCallees(Prepare prepare) {
        Runnable slow = () -> await().pollDelay(Duration.ofMillis(100)).until(() -> true);
        // The wait is limited, so a cold or busy machine may need another attempt.
        await().atMost(LIMIT).pollInSameThread().untilAsserted(() -> {
            String name = UUID.randomUUID().toString();
            run(shop, prepare, () -> {
                stock.call(() -> {
                    stock.insert(name);
                    stock.publish(name, AFTER_COMMIT, slow);
                });
                mail.call(() -> mail.publish(name, AFTER_COMMIT, slow));
            });

            assertThat(List.of(stock.received(), mail.received()))
                    .allMatch(events -> events.contains("committed " + name));
        });
    }

    @Test
    void hangingListenersRefuseFurtherOnesAndFinishDuringTheShutdown() {
        CompletableFuture<Boolean> gate = new CompletableFuture<>();
        List<String> received;
        try (EventService busy = EventService.withDatabase(
                "event-busy", "concordat.callbacks.threads=1", "concordat.callbacks.queue=1")) {
            received = busy.received();
            try {
                for (String name : List.of("a", "b")) {
                    // The second transaction gets the lock while the listener of the first hangs.
                    shop.context()
                            .getBean(GlobalTransactionTemplate.class)
                            .execute(GlobalTransactionOptions.DEFAULTS.withLocks(item), transaction -> {
                                busy.call(() -> {
                                    busy.insert(item + name);
                                    busy.publish(name, AFTER_COMMIT, gate::join);
                                });
                                return true;
                            });
                    assertThat(busy.count(item + name)).isEqualTo("1");
                }
                await().atMost(LIMIT).until(busy.context().getBean(CallbackThreads.class)::isFull);

                assertThatThrownBy(() -> commit(() -> busy.call(() -> busy.publish("c"))))
                        .isInstanceOf(HttpServerErrorException.ServiceUnavailable.class);
                assertThatThrownBy(() -> run(busy, Prepare.DEFAULT, () -> busy.publish("d")))
                        .isInstanceOfSatisfying(
                                BranchRefusedException.class,
                                refused -> assertThat(refused.isOverload()).isTrue());
                commit(() -> busy.call(() -> busy.insert(item)));
                assertThat(busy.count(item)).isEqualTo("1");
            } finally {
                var unused = gate.completeOnTimeout(true, 7, TimeUnit.SECONDS);
            }
        }

        // The shutdown has waited for the first listener, and the second has still found its bean.
        assertThat(received).containsExactly("committed a", "committed b");
    }

    @Test
    void directEvictionOfACalleeIsRepeatedAfterTheCommit() {
        Cache cache = Objects.requireNonNull(
                stock.context().getBean(ConcurrentMapCacheManager.class).getCache("direct"));

        commit(() -> {
            stock.call(() -> {
                stock.insert(item);
                cache.evict(item);
            });
            GlobalTransactionContext.outside(() -> cache.put(item, stock.count(item)))
                    .run();
        });

        assertThat(cache.get(item, () -> stock.count(item))).isEqualTo("1");
    }

    @Test
    void directPutIsStoredFromALocalTransactionAndFromAListener() {
        Cache cache = Objects.requireNonNull(
                shop.context().getBean(ConcurrentMapCacheManager.class).getCache("direct"));

        commit(() -> shop.inTransaction(() -> {
            shop.insert(item);
            cache.put(item, "written");
            shop.publish("a", AFTER_COMMIT, () -> cache.put(item + "a", "announced"));
        }));
        abort(() -> shop.inTransaction(() -> cache.put(item + "b", "undone")));

        assertThat(cache.get(item, String.class)).isEqualTo("written");
        assertThat(cache.get(item + "a", String.class)).isEqualTo("announced");
        assertThat(cache.get(item + "b")).isNull();
    }

    @Test
    void asyncListenerRunsOnlyAfterACommitAndSeesItsWrites() {
        Consumer<String> publish = label -> {
            shop.insert(item);
            shop.context()
                    .publishEvent(new EventService.AsyncEvent(thread -> observed.add(label + " " + shop.count(item)
                            + " on " + thread.getName().replaceAll("-\\d+", ""))));
        };

        abort(() -> publish.accept("aborted"));
        commit(() -> publish.accept("committed"));

        await().atMost(LIMIT).until(() -> !observed.isEmpty());
        assertThat(observed).containsExactly("committed 1 on task");
    }

    @Test
    @ExtendWith(OutputCaptureExtension.class)
    void completionListenerWritesIndependentlyAfterEitherOutcomeWithoutAWarning(CapturedOutput output) {
        Runnable work = () -> {
            publishCompletion(shop);
            stock.call(() -> publishCompletion(stock));
            assertThat(observed).isEmpty();
        };

        for (Consumer<Runnable> outcome : List.<Consumer<Runnable>>of(this::abort, this::commit)) {
            reset();
            outcome.accept(work);
            await().atMost(LIMIT)
                    .untilAsserted(() -> assertThat(List.of(shop.count(item), stock.count(item)))
                            .containsOnly("1"));
        }

        assertThat(output).doesNotContain("writes-outside", "requires-new");
    }

    private void publishCompletion(EventService service) {
        service.context().publishEvent(new EventService.CompletionEvent(() -> {
            observed.add("completed");
            service.insert(item);
        }));
    }
}
