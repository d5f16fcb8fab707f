package dev.concordat.verification.idempotency;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.concordat.participant.GlobalTransaction;
import dev.concordat.participant.GlobalTransactionAbortedException;
import dev.concordat.participant.GlobalTransactionContext;
import dev.concordat.participant.GlobalTransactionOptions;
import dev.concordat.participant.GlobalTransactionTemplate;
import dev.concordat.participant.GlobalTransactional;
import dev.concordat.participant.IdempotencyKeyInUseException;
import dev.concordat.participant.IdempotencyKeyReusedException;
import dev.concordat.participant.InvalidIdempotencyKeyException;
import dev.concordat.participant.Prepare;
import dev.concordat.participant.Propagation;
import dev.concordat.participant.ResultUnavailableException;
import dev.concordat.participant.UnknownOutcomeException;
import dev.concordat.participant.UnstorableResultException;
import dev.concordat.participant.internal.feature.idempotency.KeyDatabase;
import dev.concordat.participant.internal.spring.properties.IdempotencyProperties;
import dev.concordat.participant.internal.transaction.context.BranchScope;
import dev.concordat.participant.internal.transaction.context.RemoteCaller;
import dev.concordat.protocol.ParticipantName;
import dev.concordat.protocol.TransactionId;
import dev.concordat.test.ConcordatTest;
import dev.concordat.test.ConcordatTester;
import dev.concordat.verification.outbox.Counter;
import dev.concordat.verification.outbox.Shop;
import jakarta.persistence.EntityManager;
import jakarta.persistence.EntityManagerFactory;
import java.io.IOException;
import java.io.InputStream;
import java.math.BigDecimal;
import java.nio.charset.StandardCharsets;
import java.security.Principal;
import java.time.Duration;
import java.time.OffsetDateTime;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CyclicBarrier;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.IntFunction;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Import;
import org.springframework.http.HttpStatus;
import org.springframework.http.MediaType;
import org.springframework.http.ProblemDetail;
import org.springframework.http.ResponseEntity;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.messaging.handler.annotation.Header;
import org.springframework.messaging.support.GenericMessage;
import org.springframework.mock.web.MockHttpServletRequest;
import org.springframework.orm.jpa.EntityManagerHolder;
import org.springframework.orm.jpa.persistenceunit.PersistenceManagedTypes;
import org.springframework.security.authentication.AnonymousAuthenticationToken;
import org.springframework.security.authentication.UsernamePasswordAuthenticationToken;
import org.springframework.security.core.Authentication;
import org.springframework.security.core.authority.AuthorityUtils;
import org.springframework.security.core.context.SecurityContextHolder;
import org.springframework.security.core.userdetails.User;
import org.springframework.security.oauth2.jwt.Jwt;
import org.springframework.security.oauth2.server.resource.authentication.JwtAuthenticationToken;
import org.springframework.test.annotation.DirtiesContext;
import org.springframework.transaction.annotation.Isolation;
import org.springframework.transaction.annotation.Transactional;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.validation.Errors;
import org.springframework.validation.Validator;
import org.springframework.web.bind.annotation.RequestHeader;
import org.springframework.web.context.request.RequestContextHolder;
import org.springframework.web.context.request.ServletRequestAttributes;
import tools.jackson.databind.json.JsonMapper;

/** The behaviour of idempotency keys on every database. */
@SpringBootTest(classes = Shop.class)
@ConcordatTest
@DirtiesContext
@Import({IdempotencyCases.Payments.class, IdempotencyCases.Entities.class})
abstract class IdempotencyCases {

    private final String key = UUID.randomUUID().toString();
    private final Request request = new Request(key, 10);
    private final GlobalTransactionOptions once =
            GlobalTransactionOptions.DEFAULTS.withName("once").withIdempotencyKey(key);
    private final GlobalTransactionOptions lenient = once.withRollbackRules(List.of(), List.of(IOException.class));
    private final GlobalTransactionOptions longSaga = once.withSaga().withTimeout(Duration.ofDays(30));
    private final AtomicInteger runs = new AtomicInteger();

    @AutoClose
    private final ExecutorService threads = Executors.newCachedThreadPool();

    @Autowired
    private ConcordatTester concordat;

    @Autowired
    private Payments payments;

    @Autowired
    private GlobalTransactionTemplate template;

    @Autowired
    private Shop.Work work;

    @Autowired
    private JdbcTemplate jdbc;

    record Request(@Nullable String id, int cents) {}

    record Receipt(int run, OffsetDateTime at) {}

    record Envelope<T>(T content) {}

    /** A form that validates itself. */
    record Form(int cents) implements Validator {
        @Override
        public boolean supports(Class<?> type) {
            return type == Form.class;
        }

        @Override
        public void validate(Object target, Errors errors) {}
    }

    abstract static class Handler<T> {
        @GlobalTransactional(idempotencyKey = "#id", tolerateUncomparedArguments = true)
        public Optional<Envelope<List<? extends T>>> handle(UUID id, Supplier<Optional<T>> work) {
            return work.get().map(value -> new Envelope<>(List.of(value)));
        }
    }

    static class Payments extends Handler<Receipt> {
        @GlobalTransactional(idempotencyKey = "#day", sharedIdempotencyKey = true)
        public String closeDay(String day) {
            return Objects.requireNonNull(SecurityContextHolder.getContext().getAuthentication())
                    .getName();
        }

        @GlobalTransactional(idempotencyKey = "#id", locks = "'invoice:' + #id", tolerateUncomparedArguments = true)
        @Transactional
        public Invoice invoice(String id, Supplier<Invoice> work) {
            return work.get();
        }

        @GlobalTransactional(idempotencyKey = "#headers['idempotency-key']", tolerateUncomparedArguments = true)
        public ResponseEntity<?> post(
                @RequestHeader Map<String, String> headers, Object body, Supplier<ResponseEntity<?>> work) {
            return work.get();
        }

        @GlobalTransactional(idempotencyKey = "#request.id", tolerateUncomparedArguments = true)
        public Receipt pay(Request request, Supplier<Receipt> work) {
            return work.get();
        }

        @GlobalTransactional(
                idempotencyKey = "#request.id",
                prepare = Prepare.ON_REQUEST,
                tolerateUncomparedArguments = true)
        @Transactional(isolation = Isolation.REPEATABLE_READ)
        public Receipt converse(Request request, Supplier<Receipt> work) {
            return work.get();
        }

        @GlobalTransactional(
                idempotencyKey = "'refund:' + #request.id",
                noRollbackFor = RuntimeException.class,
                tolerateUncomparedArguments = true)
        public Object untyped(Request request, Supplier<Object> work) {
            return work.get();
        }

        @GlobalTransactional(idempotencyKey = "#p0", tolerateUncomparedArguments = true)
        public CompletableFuture<ResponseEntity<List<Receipt>>> respond(String id, Supplier<Receipt> work) {
            return CompletableFuture.completedFuture(
                    ResponseEntity.status(201).header("Location", "/receipts/1").body(List.of(work.get())));
        }

        @GlobalTransactional(idempotencyKey = "#id", tolerateUncomparedArguments = true)
        public void listen(Object message, @Header byte[] id, @Header long offset, Runnable work) {
            work.run();
        }
    }

    @BeforeEach
    void createTable() {
        jdbc.execute("create table if not exists payments (request varchar(40), run integer)");
    }

    private Receipt book() {
        int run = runs.incrementAndGet();
        work.local(() -> jdbc.update("insert into payments values (?, ?)", key, run));
        return new Receipt(run, OffsetDateTime.parse("2026-01-01T10:00:00+05:30"));
    }

    private void assertBooked(Integer... expected) {
        await().pollDelay(Duration.ZERO)
                .atMost(Duration.ofMinutes(1))
                .untilAsserted(() -> assertThat(
                                jdbc.queryForList("select run from payments where request = ?", Integer.class, key))
                        .containsExactlyInAnyOrder(expected));
    }

    private Receipt pay() {
        return payments.pay(request, this::book);
    }

    private <T> T onAnotherThread(Supplier<T> call) {
        return CompletableFuture.supplyAsync(
                        call,
                        task -> Thread.ofPlatform()
                                .inheritInheritableThreadLocals(false)
                                .start(GlobalTransactionContext.outside(task)))
                .join();
    }

    private String countAndSuspend(@Nullable GlobalTransaction saga) {
        runs.incrementAndGet();
        return Objects.requireNonNull(saga).suspend().value();
    }

    @Test
    void eachRequestOfALongSagaRunsOnce() {
        String id = template.execute(longSaga, this::countAndSuspend);
        GlobalTransactionOptions approve = once.withName("approve").withResume(TransactionId.parse(id));
        GlobalTransactionOptions pay = approve.withName("pay");

        List<GlobalTransactionOptions> duplicates = List.of(longSaga, approve, approve, approve);
        assertThat(duplicates.stream()
                        .map(options -> CompletableFuture.supplyAsync(
                                () -> template.execute(options, this::countAndSuspend), threads))
                        .toList())
                .map(CompletableFuture::join)
                .containsOnly(id);
        concordat.loseNextCommitResponse();
        assertThatThrownBy(() -> template.execute(pay, saga -> runs.incrementAndGet()))
                .isInstanceOf(UnknownOutcomeException.class);
        int repeated = template.execute(pay, saga -> runs.incrementAndGet());

        assertThat(repeated).isEqualTo(3);
        assertThat(duplicates)
                .map(options -> template.execute(options, this::countAndSuspend))
                .containsOnly(id);
        assertThat(runs).hasValue(3);
    }

    /** The lock lasts longer than the starter's network timeout. */
    @Test
    @Tag("slow")
    void storingTheResultOutlastsALockOnTheTableOfKeys() {
        CompletableFuture<Boolean> claimed = new CompletableFuture<>();
        CompletableFuture<Boolean> locked = new CompletableFuture<>();
        CompletableFuture<Integer> call = CompletableFuture.supplyAsync(
                () -> template.execute(once, tx -> {
                    claimed.complete(true);
                    locked.join();
                    return runs.incrementAndGet();
                }),
                threads);
        assertThat(claimed).succeedsWithin(Duration.ofMinutes(1));

        work.local(() -> {
            jdbc.queryForList("select id from concordat_idempotency where idempotency_key = ? for update", key);
            locked.complete(true);
            await().during(Duration.ofSeconds(6)).until(() -> !call.isDone());
        });

        assertThat(call).succeedsWithin(Duration.ofMinutes(1)).isEqualTo(1);
    }

    @Test
    void abortOfASagaFreesItsKey() {
        concordat.expireSaga(TransactionId.parse(template.execute(longSaga, this::countAndSuspend)));
        concordat.loseNextCommitRequest();
        assertThatThrownBy(() -> template.execute(longSaga, saga -> runs.incrementAndGet()))
                .isInstanceOf(UnknownOutcomeException.class);

        int run = template.execute(longSaga, saga -> runs.incrementAndGet());

        assertThat(run).isEqualTo(3);
    }

    @Test
    void resultOfASagaIsNeitherReturnedNorPurgedBeforeItsOutcomeArrives() {
        concordat.holdPhaseTwo();
        concordat.duplicatePhaseTwo();
        concordat.loseNextCommitResponse();
        assertThatThrownBy(() -> template.execute(longSaga, saga -> runs.incrementAndGet()))
                .isInstanceOf(UnknownOutcomeException.class);
        jdbc.update("update concordat_idempotency set timeout_ms = 0 where result like 'pending:%'");
        concordat.forgetIdempotencyKeys();

        assertThatThrownBy(() ->
                        template.execute(longSaga.withTimeout(Duration.ofMillis(100)), saga -> runs.incrementAndGet()))
                .isInstanceOf(IdempotencyKeyInUseException.class);
        concordat.releasePhaseTwo();
        int repeated = template.execute(longSaga, saga -> runs.incrementAndGet());

        assertThat(repeated).isOne();
    }

    @Test
    void concurrentCallsRunOnceAndReturnOneResult() throws Exception {
        List<Future<Receipt>> calls = threads.invokeAll(Collections.<Callable<Receipt>>nCopies(24, this::pay));

        for (Future<Receipt> call : calls) {
            assertThat(call.get()).isEqualTo(pay());
        }
        assertThat(runs).hasValue(1);
        assertBooked(1);
    }

    @Test
    void concurrentCallsTakeTurnsAfterAborts() throws Exception {
        Callable<Receipt> call = () -> payments.pay(request, () -> {
            Receipt receipt = book();
            if (receipt.run() < 4) {
                throw new IllegalStateException("declined");
            }
            return receipt;
        });

        assertThat(threads.invokeAll(Collections.nCopies(12, call)))
                .filteredOn(each -> each.state() == Future.State.FAILED)
                .hasSize(3);
        assertBooked(4);
    }

    @Test
    void blindRetriesCommitOnce() {
        concordat.abortNextCommit();
        assertThatThrownBy(this::pay).isInstanceOf(GlobalTransactionAbortedException.class);
        concordat.loseNextCommitRequest();
        assertThatThrownBy(this::pay).isInstanceOf(UnknownOutcomeException.class);
        concordat.loseNextCommitResponse();
        assertThatThrownBy(this::pay).isInstanceOf(UnknownOutcomeException.class);

        assertThat(pay().run()).isEqualTo(3);
        assertBooked(3);
    }

    @Test
    void keyIsFreeAfterALateAbortWithoutWaitingForItsTimeout() {
        concordat.holdPhaseTwo();
        concordat.loseNextCommitRequest();
        assertThatThrownBy(() -> template.execute(once.withTimeout(Duration.ofMinutes(5)), tx -> book()))
                .isInstanceOf(UnknownOutcomeException.class);
        concordat.releasePhaseTwo();

        assertThat(template.execute(once, tx -> book()).run()).isEqualTo(2);
        assertBooked(2);
    }

    @Test
    void repeatWaitsForAPreparedKeyEvenAfterItsClaimHasExpired() {
        concordat.holdPhaseTwo();
        Receipt first = template.execute(once.withAwaitCompletion(Duration.ZERO), tx -> {
            expireClaim();
            return book();
        });
        concordat.forgetIdempotencyKeys();

        assertThatThrownBy(() -> template.execute(once.withTimeout(Duration.ofMillis(100)), tx -> book()))
                .isInstanceOf(IdempotencyKeyInUseException.class);
        concordat.releasePhaseTwo();
        assertThat(template.<Receipt, RuntimeException>execute(once, tx -> book()))
                .isEqualTo(first);
        assertBooked(1);
    }

    @Test
    void concurrentRetriesTakeOverTheClaimOfACrashedCall() throws Exception {
        for (int round = 1; round <= 10; round++) {
            for (Future<Receipt> call : threads.invokeAll(Collections.<Callable<Receipt>>nCopies(8, this::pay))) {
                assertThat(call.get().run()).isEqualTo(round);
            }
            jdbc.update(
                    "update concordat_idempotency set result = null, timeout_ms = 0 where idempotency_key = ?", key);
        }
    }

    private void expireClaim() {
        assertThat(onAnotherThread(() ->
                        jdbc.update("update concordat_idempotency set timeout_ms = 0 where idempotency_key = ?", key)))
                .isOne();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void overtakenCallReturnsTheResultThatCommitted(boolean fails) {
        Receipt result = payments.pay(request, () -> {
            Receipt own = book();
            expireClaim();
            onAnotherThread(this::pay);
            if (fails) {
                throw new IllegalStateException("already paid");
            }
            return own;
        });

        assertThat(result.run()).isEqualTo(2);
        assertBooked(2);
    }

    @Test
    void rejectsOtherArguments() {
        pay();

        assertThatThrownBy(() -> payments.pay(new Request(key, 11), this::book))
                .isInstanceOf(IdempotencyKeyReusedException.class);
        assertBooked(1);
    }

    @Test
    void eachMethodHasItsOwnKeysAlsoInAConversation() {
        pay();

        assertThat(payments.converse(request, this::book)).isEqualTo(payments.converse(request, this::book));
        assertBooked(1, 2);
    }

    private int failAfter(Prepare prepare, Runnable statements) {
        ResponseEntity<Integer> response = template.execute(once.withPrepare(prepare), transaction -> {
            work.local(statements);
            return ResponseEntity.status(503).body(runs.incrementAndGet());
        });
        return Objects.requireNonNull(response.getBody());
    }

    @ParameterizedTest
    @EnumSource(names = {"ON_RETURN", "ON_REQUEST"})
    void failureAfterOnlyAQueryLeavesTheKeyFree(Prepare prepare) {
        Runnable query = () -> jdbc.queryForList("select count(*) from payments where request = ?", key);
        Runnable write = () -> jdbc.update("insert into payments values (?, 1)", key);

        assertThat(Stream.of(query, query, write, write).map(statements -> failAfter(prepare, statements)))
                .containsExactly(1, 2, 3, 3);
        assertBooked(1);
    }

    @ParameterizedTest
    @EnumSource(names = {"ON_RETURN", "ON_REQUEST"})
    void failureAfterAQueryThatWritesUsesUpTheKey(Prepare prepare) {
        String function = "book_" + prepare;
        String insert = "insert into payments values ('" + key + "', 1);";
        jdbc.execute("create function " + function + "() returns integer "
                + (this instanceof PostgresIdempotencyIT
                        ? "language sql as $$ " + insert + " select 1 $$"
                        : "deterministic begin " + insert + " return 1; end"));
        Runnable query = () -> jdbc.queryForList("select " + function + "()");

        assertThat(failAfter(prepare, query)).isEqualTo(failAfter(prepare, query));
        assertBooked(1);
    }

    @Test
    void rejectsUnusableKeys() {
        for (String id : Arrays.asList(null, "", " ", "x".repeat(256))) {
            assertThatThrownBy(() -> payments.pay(new Request(id, 1), this::book))
                    .isInstanceOf(InvalidIdempotencyKeyException.class);
        }
        assertThatThrownBy(() -> payments.untyped(new Request(null, 1), this::book))
                .isInstanceOf(InvalidIdempotencyKeyException.class);
        assertThat(runs).hasValue(0);
    }

    @Test
    void comparesKeysExactly() {
        for (String id : List.of("a", "A", "a ", "a\0", "a?", "\uD83D\uDE00", "ä".repeat(255))) {
            assertThat(payments.pay(new Request(id, 1), this::book))
                    .isEqualTo(payments.pay(new Request(id, 1), this::book));
        }
        assertThat(runs).hasValue(7);
    }

    @Test
    void unstorableResultAbortsDespiteNoRollbackFor() {
        assertThatThrownBy(() -> payments.untyped(request, this::book))
                .isInstanceOf(GlobalTransactionAbortedException.class)
                .satisfies(thrown ->
                        assertThat(thrown.getSuppressed()).hasExactlyElementsOfTypes(UnstorableResultException.class));
        assertThatThrownBy(() -> template.execute(once, tx -> List.of(book(), "mixed")))
                .isInstanceOf(UnstorableResultException.class);
        assertThatThrownBy(() -> template.execute(once, tx -> "x".repeat(1 << 20)))
                .isInstanceOf(UnstorableResultException.class);
        assertBooked();
    }

    @Test
    void exceptionThatCommitsUsesUpTheKey() {
        assertThatThrownBy(() -> template.execute(lenient, tx -> {
                    throw new IOException("after " + book());
                }))
                .isInstanceOf(IOException.class);

        assertThatThrownBy(() -> template.execute(once, tx -> book()))
                .isInstanceOf(ResultUnavailableException.class)
                .hasMessageContaining("IOException");
        assertBooked(1);
    }

    @Test
    void exceptionAfterOnlyReadsLeavesTheKeyFree() {
        assertThatThrownBy(() -> template.execute(lenient, tx -> {
                    work.readOnly(() -> jdbc.queryForList("select run from payments"));
                    work.local(() -> {});
                    throw new IOException("unavailable");
                }))
                .isInstanceOf(IOException.class);

        template.execute(once, tx -> book());
        assertBooked(1);
    }

    @Test
    void replaysFuturesAndResponses() {
        assertThat(payments.respond(key, this::book).join())
                .isEqualTo(payments.respond(key, this::book).join());
        assertBooked(1);
    }

    @Test
    void replaysOptionalAndGenericResults() {
        for (Optional<Receipt> value : List.of(Optional.of(book()), Optional.<Receipt>empty())) {
            UUID id = UUID.randomUUID();

            assertThat(payments.handle(id, () -> value)).isEqualTo(payments.handle(id, () -> Optional.of(book())));
        }
        assertBooked(1);
    }

    @Test
    void replaysAnEntityUnlessAPartIsNotLoaded(@Autowired EntityManager entities) {
        Invoice first = payments.invoice(key, () -> {
            Invoice invoice = new Invoice();
            invoice.items.add("book");
            entities.persist(invoice);
            return invoice;
        });

        assertThat(payments.invoice(key, Invoice::new))
                .usingRecursiveComparison()
                .isEqualTo(first);
        assertThatThrownBy(() -> payments.invoice(key + "lazy", () -> entities.find(Invoice.class, first.id)))
                .isInstanceOf(UnstorableResultException.class);
    }

    @Test
    void replaysTheResponsesOfAController() {
        ProblemDetail problem = ProblemDetail.forStatusAndDetail(HttpStatus.CONFLICT, "Sold out");
        problem.setProperty("left", 0);
        List<ResponseEntity<?>> responses = List.of(
                ResponseEntity.noContent().build(),
                ResponseEntity.of(problem).build(),
                ResponseEntity.ok().contentType(MediaType.APPLICATION_PDF).body(new byte[] {-1, 0}),
                ResponseEntity.ok("\u4e66 \uD83D\uDE00"),
                ResponseEntity.ok(new Envelope<>(request)),
                ResponseEntity.ok(new Envelope<>(List.of(new Envelope<>(7L)))),
                ResponseEntity.ok(Map.of("status", "paid", "cents", 10)));

        assertThat(responses).allSatisfy(response -> {
            Map<String, String> headers = Map.of("idempotency-key", key + runs.incrementAndGet());
            payments.post(headers, request, () -> {
                book();
                return response;
            });
            assertThat(payments.post(headers, request, () -> ResponseEntity.ok("ran again")))
                    .isEqualTo(response);
        });
    }

    @Test
    void ignoresAMapOfAllRequestHeaders() {
        for (String trace : List.of("first", "second")) {
            payments.post(
                    Map.of("idempotency-key", key, "traceparent", trace), request, () -> ResponseEntity.ok(book()));
        }
        assertBooked(1);
    }

    @Test
    void comparesFormsAndJsonTreesByTheirContent() {
        JsonMapper json = new JsonMapper();
        List<IntFunction<Object>> bodies = List.of(Form::new, cents -> json.readTree("{\"cents\":[" + cents + "]}"));

        assertThat(bodies).allSatisfy(body -> {
            Map<String, String> headers = Map.of("idempotency-key", key + runs.incrementAndGet());
            IntFunction<Object> post =
                    cents -> payments.post(headers, body.apply(cents), () -> ResponseEntity.ok(book()));
            assertThat(post.apply(1)).isEqualTo(post.apply(1));
            assertThatThrownBy(() -> post.apply(2)).isInstanceOf(IdempotencyKeyReusedException.class);
        });
    }

    @Test
    void storesTheKeyOfAConversationThatOnlyReads() {
        for (int i = 0; i < 2; i++) {
            template.execute(once.withPrepare(Prepare.ON_REQUEST), tx -> {
                work.readOnly(() -> jdbc.queryForList("select run from payments"));
                return runs.incrementAndGet();
            });
        }
        assertThat(runs).hasValue(1);
    }

    @Test
    void keyIsFreeAfterACaughtLocalRollback() {
        Runnable failing = () -> {
            throw new IllegalStateException("after " + book());
        };

        assertThatThrownBy(() -> payments.pay(request, () -> {
                    assertThatThrownBy(() -> work.local(failing)).hasMessageStartingWith("after");
                    return new Receipt(0, OffsetDateTime.parse("2026-01-01T10:00:00Z"));
                }))
                .isInstanceOf(GlobalTransactionAbortedException.class);
        pay();
        assertBooked(2);
    }

    @Test
    void templateReplaysResultsWithoutADeclaredType() {
        for (Object value : List.of(
                7L,
                "\0ä",
                "x".repeat((1 << 20) - 2),
                new BigDecimal("1.10"),
                Prepare.DEFAULT,
                new int[] {1},
                List.of(),
                Optional.of(request),
                new TreeMap<>(Map.of(1L, Set.of(request))),
                Map.of("a", 1, "b", "c"),
                ResponseEntity.ok(request))) {
            GlobalTransactionOptions options = once.withName("result " + runs.incrementAndGet());
            template.execute(options, tx -> value);

            assertThat(template.<Object, RuntimeException>execute(options, tx -> "ran again"))
                    .isEqualTo(value);
        }
    }

    @Test
    void listenersCompareOnlyThePayload() {
        byte[] id = key.getBytes(StandardCharsets.UTF_8);
        payments.listen(new ConsumerRecord<>("topic", 0, 1, "k", "paid"), id, 1, this::book);
        payments.listen(new ConsumerRecord<>("topic", 0, 2, "k", "paid"), id.clone(), 2, this::book);
        payments.listen(new GenericMessage<>("paid"), id, 3, this::book);

        assertThatThrownBy(() -> payments.listen(new GenericMessage<>("other"), id, 4, this::book))
                .isInstanceOf(IdempotencyKeyReusedException.class);
        assertBooked(1);
    }

    @Test
    void rejectsAKeyWithoutItsOwnWritingTransaction() {
        assertThatThrownBy(() -> work.global(this::pay)).hasMessageContaining("would join an existing one");
        assertThatThrownBy(() -> template.execute(once.withPropagation(Propagation.SUPPORTS), tx -> book()))
                .hasMessageContaining("SUPPORTS");
        assertThatThrownBy(() -> template.execute(once.withSnapshot("shop"), tx -> book()))
                .hasMessageContaining("idempotency key");
        assertThat(runs).hasValue(0);
    }

    @Test
    void requiresNewKeepsItsKeyWhenTheOuterTransactionAborts() {
        for (int i = 0; i < 2; i++) {
            assertThatThrownBy(() -> work.both(() -> {
                        template.execute(once.withPropagation(Propagation.REQUIRES_NEW), tx -> book());
                        throw new IllegalStateException("outer");
                    }))
                    .hasMessage("outer");
        }
        assertBooked(1);
    }

    @Test
    void needsOneConnectionAtATimeAndFlushesNothingUnderOpenInView(@Autowired EntityManagerFactory factory)
            throws Exception {
        // More requests than the pool has connections.
        int requests = 12;
        CyclicBarrier allRunning = new CyclicBarrier(requests);
        Callable<Integer> call = () -> {
            try (EntityManager entities = factory.createEntityManager()) {
                TransactionSynchronizationManager.bindResource(factory, new EntityManagerHolder(entities));
                entities.find(Counter.class, key);
                entities.persist(new Counter());
                return template.execute(
                        once.withName("request " + runs.incrementAndGet()),
                        tx -> allRunning.await(1, TimeUnit.MINUTES));
            } finally {
                TransactionSynchronizationManager.unbindResource(factory);
            }
        };

        for (Future<Integer> each : threads.invokeAll(Collections.nCopies(requests, call))) {
            each.get();
        }
        assertThat(jdbc.queryForList("select name from counter")).isEmpty();
    }

    private static <T> T as(Authentication user, Supplier<T> call) {
        SecurityContextHolder.getContext().setAuthentication(user);
        try {
            return call.get();
        } finally {
            SecurityContextHolder.clearContext();
        }
    }

    private static Authentication user(Object principal) {
        return UsernamePasswordAuthenticationToken.authenticated(principal, null, List.of());
    }

    private int payAs(Object principal) {
        return as(user(principal), this::pay).run();
    }

    @Test
    void keyBelongsToItsUser() {
        assertThat(Stream.of("ada", "bob", "ada", "bob", new User("bob", "", List.of()))
                        .map(this::payAs))
                .containsExactly(1, 2, 1, 2, 2);

        Supplier<Receipt> otherAmount = () -> payments.pay(new Request(key, 11), this::book);
        assertThat(as(user("eve"), otherAmount).run()).isEqualTo(3);
        assertThatThrownBy(() -> as(user("bob"), otherAmount)).isInstanceOf(IdempotencyKeyReusedException.class);
    }

    @Test
    void concurrentCallsOfTwoUsersRunOnceEach() throws Exception {
        List<Callable<String>> calls = Stream.of("ada", "bob", "ada", "bob", "ada", "bob")
                .<Callable<String>>map(name -> () -> name + payAs(name))
                .toList();

        assertThat(threads.invokeAll(calls).stream().map(Future::resultNow).distinct())
                .hasSize(2);
        assertThat(runs).hasValue(2);
    }

    private int payAsGuest() {
        var anonymous = new AnonymousAuthenticationToken("key", "guest", AuthorityUtils.createAuthorityList("GUEST"));
        return as(anonymous, this::pay).run();
    }

    /** The thread has neither a user nor a request. */
    private int payAsJob() throws Exception {
        return threads.submit(this::pay).get().run();
    }

    @Test
    void guestDoesNotGetAUsersResult() {
        assertThat(List.of(payAs("ada"), payAsGuest(), payAs("ada"), payAsGuest()))
                .containsExactly(1, 2, 1, 2);
    }

    @Test
    void userDoesNotGetAGuestsResult() {
        assertThat(List.of(payAsGuest(), payAs("ada"), payAsGuest(), payAs("ada")))
                .containsExactly(1, 2, 1, 2);
    }

    @Test
    void remoteCallerWithoutAUserIsAGuest() throws Exception {
        payAs("ada");

        Future<Receipt> remote = threads.submit(() -> {
            try (BranchScope.Binding caller = RemoteCaller.bind()) {
                return pay();
            }
        });

        assertThat(List.of(remote.get().run(), payAsGuest())).containsOnly(2);
    }

    @Test
    void jobRepeatsAUsersCall() throws Exception {
        assertThat(List.of(payAs("ada"), payAsJob())).containsOnly(1);
    }

    @Test
    void everyCallerRepeatsAJobsCall() throws Exception {
        assertThat(List.of(payAsJob(), payAs("ada"), payAsGuest())).containsOnly(1);
    }

    /** Releases before 0.13.0 stored no owner for the user of a servlet request, as for a job. */
    @Test
    void resultWithoutAnOwnerMatchesTheUserOfARequest() throws Exception {
        assertThat(List.of(payAsJob(), payInRequestOf("ada"))).containsOnly(1);
    }

    @Test
    void secondUsersKeyOutlivesTheFirstUsersRetention() {
        payAs("ada");
        String first = jdbc.queryForObject(
                "select id from concordat_idempotency where idempotency_key = ?", String.class, key);
        Supplier<String> created = () -> Objects.requireNonNull(
                jdbc.queryForObject("select created_at from concordat_idempotency where id = ?", String.class, first));
        jdbc.update("update concordat_idempotency set created_at = created_at - interval '6' day where id = ?", first);
        String aged = created.get();

        payAs("bob");
        assertThat(created.get()).isGreaterThan(aged);
        jdbc.update("delete from concordat_idempotency where id = ?", first);
        assertThat(payAs("bob")).isEqualTo(2);
    }

    @Test
    void usersMayShareAKey() {
        assertThat(Stream.of("ada", "bob").map(name -> as(user(name), () -> payments.closeDay(key))))
                .containsExactly("ada", "ada");
    }

    /** An empty name is a guest's request. */
    private int payInRequestOf(String name) {
        MockHttpServletRequest http = new MockHttpServletRequest();
        http.setUserPrincipal(name.isEmpty() ? null : () -> name);
        return payIn(new ServletRequestAttributes(http));
    }

    private int payIn(ServletRequestAttributes attributes) {
        var previous = RequestContextHolder.getRequestAttributes();
        RequestContextHolder.setRequestAttributes(attributes);
        try {
            return pay().run();
        } finally {
            RequestContextHolder.setRequestAttributes(previous);
        }
    }

    @Test
    void keyBelongsToTheUserOfAServletRequest() {
        assertThat(Stream.of("ada", "bob", "", "ada", "bob", "").map(this::payInRequestOf))
                .containsExactly(1, 2, 3, 1, 2, 3);
    }

    @Test
    void requestWhoseUserCannotBeReadGetsNoResultUntilItHasEnded() {
        payAs("ada");
        ServletRequestAttributes unreadable = new ServletRequestAttributes(new MockHttpServletRequest() {
            @Override
            public Principal getUserPrincipal() {
                throw new IllegalStateException("no user");
            }
        });

        assertThatThrownBy(() -> payIn(unreadable)).hasMessage("no user");
        unreadable.requestCompleted();
        assertThat(payIn(unreadable)).isOne();
    }

    @Test
    void jobAndRequestRepeatEachOtherInAnApplicationWithoutUsers() throws Exception {
        assertThat(List.of(payInRequestOf(""), payAsJob(), payInRequestOf(""))).containsOnly(1);
    }

    @Test
    void springSecuritysUserPrecedesThatOfTheRequest() {
        assertThat(List.of(as(user("ada"), () -> payInRequestOf("proxy")), payAs("ada")))
                .containsOnly(1);
    }

    /** Each token is new. */
    private static Jwt token(Map<String, Object> claims) {
        return Jwt.withTokenValue("token")
                .header("alg", "none")
                .issuer("https://auth.test")
                .jti(UUID.randomUUID().toString())
                .claims(all -> all.putAll(claims))
                .build();
    }

    private int payWithToken(Map<String, Object> claims) {
        return as(new JwtAuthenticationToken(token(claims), List.of()), this::pay)
                .run();
    }

    @ParameterizedTest
    @ValueSource(strings = {"sub", "client_id", "azp"})
    void keyBelongsToTheSubjectOrClientOfAToken(String claim) {
        assertThat(Stream.of("shop", "till", "shop", "till").map(name -> payWithToken(Map.of(claim, name))))
                .containsExactly(1, 2, 1, 2);
    }

    @Test
    void tokenOfTheSameClientWithOtherClaimsNeitherRunsNorRepeats() {
        payAs("eve");
        payWithToken(Map.of("azp", "shop", "email", "ada"));

        assertThatThrownBy(() -> payWithToken(Map.of("azp", "shop", "email", "bob")))
                .hasMessageContaining("Jwt has no name");
        assertThat(payWithToken(Map.of("azp", "shop", "email", "ada", "scope", "pay")))
                .isEqualTo(2);
    }

    @ParameterizedTest
    @ValueSource(strings = {"client_id", "email"})
    void tokenWithoutASubjectRepeatsACallThatAnOlderReleaseHasStored(String claim) throws Exception {
        payAsJob();
        String owner = "\"owner\":{\"hash\":\"df3f619804a92fdb4057192dc43dd748ea778adc52bc498ce80524c014b81119\","
                + "\"unnamedType\":\"org.springframework.security.oauth2.jwt.Jwt\"},";
        jdbc.update(
                "update concordat_idempotency set result = replace(result, ?, ?) where idempotency_key = ?",
                "\"request\":{",
                "\"request\":{" + owner,
                key);

        assertThat(payWithToken(Map.of(claim, "shop"))).isOne();
        assertThatThrownBy(() -> payAs("ada")).hasMessageContaining("Jwt has no name");
    }

    @Test
    void emptyIdentityIsRejected() {
        record Session(Jwt token, String role) {}

        assertThatThrownBy(() -> payWithToken(Map.of("scope", "pay")))
                .hasMessageContaining("does not show who the caller is");
        assertThat(List.of("", new Login(""), new Session(token(Map.of("azp", "shop")), "clerk")))
                .allSatisfy(principal -> assertThatThrownBy(() -> payAs(principal))
                        .hasMessageContaining("does not show who the caller is"));
        assertThat(runs).hasValue(0);
    }

    /** A principal whose {@code toString()} differs in each request. */
    private static final class Login {
        @SuppressWarnings("UnusedVariable") // The starter reads it.
        final String token;

        Login(String token) {
            this.token = token;
        }
    }

    @Test
    void principalWithoutANameRepeatsACallOnlyWithEqualFields() {
        assertThat(Stream.of(new Login("a"), new Login("a")).map(this::payAs)).containsExactly(1, 1);

        assertThatThrownBy(() -> payAs(new Login("b"))).hasMessageContainingAll("Login has no name", "UserDetails");
        assertThat(runs).hasValue(1);
    }

    @Test
    void argumentThatCannotBeComparedIsRejectedUnlessTolerated() {
        Supplier<Receipt> callback = this::book;
        for (Object argument : List.of(InputStream.nullInputStream(), new Envelope<>(Stream.of(1)), callback)) {
            assertThatThrownBy(() -> template.execute(once.withIdempotencyKey(key, argument), tx -> book()))
                    .hasMessageContainingAll("cannot be compared", "tolerateUncomparedArguments");
        }
        assertThat(runs).hasValue(0);

        GlobalTransactionOptions tolerant = once.withTolerateUncomparedArguments(true);
        assertThat(Stream.of(1, 2)
                        .map(n -> template.execute(tolerant.withIdempotencyKey(key, Stream.of(n)), tx -> book())
                                .run()))
                .containsExactly(1, 1);
    }

    @Test
    void purgesOnlyKeysBeyondTheRetention(@Autowired ConfigurableListableBeanFactory beans) {
        pay();
        template.execute(once, tx -> book());
        jdbc.update(
                "update concordat_idempotency set created_at = created_at - interval '6' day where idempotency_key = ?",
                key);
        jdbc.update(
                "update concordat_idempotency set created_at = created_at - interval '2' day where idempotency_key = ? and operation <> 'once'",
                key);
        KeyDatabase restarted = new KeyDatabase(
                beans,
                new ParticipantName("shop"),
                null,
                beans.getBean(IdempotencyProperties.class).retentionPeriod(),
                List.of(new ParticipantName("shop")),
                false);
        try {
            restarted.afterSingletonsInstantiated();
            await().atMost(Duration.ofMinutes(1)).until(() -> pay().run() == 3);
        } finally {
            restarted.destroy();
        }
        assertThat(template.execute(once, tx -> book()).run()).isEqualTo(2);

        concordat.forgetIdempotencyKeys();
        assertThat(pay().run()).isEqualTo(4);
    }

    static class Entities {
        @Bean
        PersistenceManagedTypes managedTypes() {
            return PersistenceManagedTypes.of(Counter.class.getName(), Invoice.class.getName());
        }
    }
}
