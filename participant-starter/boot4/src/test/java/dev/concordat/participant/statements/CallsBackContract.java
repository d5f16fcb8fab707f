package dev.concordat.participant.statements;

import static dev.concordat.participant.statements.StatementsService.add;
import static dev.concordat.participant.statements.StatementsService.names;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.concordat.participant.propagation.BranchPropagationInterceptor;
import dev.concordat.participant.propagation.OutgoingCalls;
import dev.concordat.participant.propagation.PropagationHosts;
import dev.concordat.participant.statements.StatementsService.Caller;
import dev.concordat.participant.statements.StatementsService.Work;
import dev.concordat.protocol.BranchId;
import dev.concordat.protocol.TransactionHeader;
import jakarta.persistence.EntityManager;
import jakarta.persistence.EntityManagerFactory;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.springframework.http.HttpStatus;
import org.springframework.mock.http.client.MockClientHttpResponse;
import org.springframework.orm.jpa.EntityManagerHolder;
import org.springframework.orm.jpa.JpaTransactionManager;
import org.springframework.orm.jpa.SharedEntityManagerCreator;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.transaction.support.TransactionTemplate;
import org.springframework.web.client.RestClient;

/** Tests that JPA does not overwrite what a call back has written, although each request has its own persistence context. */
abstract class CallsBackContract {

    private static final String REMEDY = "Call flush() and clear()";

    private final StatementsService service;
    private final Caller caller;
    private final EntityManagerFactory factory;
    private final EntityManager entities;

    CallsBackContract(StatementsService service) {
        this.service = service;
        this.caller = service.new Caller();
        this.factory = service.bean(EntityManagerFactory.class);
        this.entities = SharedEntityManagerCreator.createSharedEntityManager(factory);
    }

    @BeforeEach
    void insertRow() {
        service.plain("main").update("insert into item (id, name) values (-1, 'a')");
    }

    @AfterEach
    void clear() {
        service.clear();
    }

    /** Calls a stubbed service, which calls back with this work. */
    private void callBack(Work work) {
        RestClient.builder()
                .requestInterceptor(new BranchPropagationInterceptor(
                        OutgoingCalls.acceptingStubs(new PropagationHosts(List.of("localhost"), List.of()))))
                .requestInterceptor((request, body, execution) -> {
                    String header = Objects.requireNonNull(request.getHeaders().getFirst(TransactionHeader.NAME));
                    BranchId id = new BranchId(
                            TransactionHeader.parse(header).branch().value() + ".1");
                    CompletableFuture.runAsync(() -> run(id, work)).join();
                    return new MockClientHttpResponse(new byte[0], HttpStatus.OK);
                })
                .build()
                .post()
                .uri("http://localhost/stub")
                .retrieve()
                .toBodilessEntity();
    }

    private void run(BranchId call, Work work) {
        try {
            caller.call(call, work);
        } catch (Exception e) {
            throw new IllegalStateException(e);
        }
    }

    private void rename() {
        service.jdbc.update("update item set name = 'ab' where id = -1");
    }

    private Item load() {
        return entities.find(Item.class, -1L);
    }

    private static void append(Item item) {
        item.setName(item.getName() + "c");
    }

    private void inTransaction(Runnable work) {
        new TransactionTemplate(service.bean(JpaTransactionManager.class)).executeWithoutResult(status -> work.run());
    }

    private void withLoadedItem(Consumer<Item> work) throws Exception {
        caller.call(() -> inTransaction(() -> work.accept(load())));
        caller.commit();
    }

    @Test
    void changeOfAnEntityThatMissedAWriteIsRefused() {
        assertThatThrownBy(() -> withLoadedItem(item -> {
                    callBack(this::rename);
                    append(item);
                }))
                .hasStackTraceContaining(REMEDY);
    }

    @Test
    void changeOfAnEntityThatWasLoadedInViewIsRefusedToo() {
        try (EntityManager view = factory.createEntityManager()) {
            TransactionSynchronizationManager.bindResource(factory, new EntityManagerHolder(view));
            assertThatThrownBy(() -> caller.call(() -> {
                        Item item = load();
                        callBack(this::rename);
                        inTransaction(() -> append(item));
                    }))
                    .hasStackTraceContaining(REMEDY);
        } finally {
            TransactionSynchronizationManager.unbindResource(factory);
        }
    }

    @Test
    void clearingBeforeTheCallKeepsBothChanges() throws Exception {
        withLoadedItem(item -> {
            entities.clear();
            callBack(this::rename);
            append(load());
        });

        assertThat(service.committed("main")).containsExactly("abc");
    }

    @Test
    void entityMayChangeAfterACallBackThatOnlyReads() throws Exception {
        withLoadedItem(item -> {
            callBack(() -> names(service.jdbc));
            append(item);
        });

        assertThat(service.committed("main")).containsExactly("ac");
    }

    @Test
    void entityMayChangeAfterACallBackThatOnlyInserts() throws Exception {
        withLoadedItem(item -> {
            callBack(() -> service.jdbc.update("/* c */ insert into item (name) values (left('b update', 1))"));
            append(item);
        });

        assertThat(service.committed("main")).containsExactly("ac", "b");
    }

    @Test
    void callerMayStillAddEntitiesAndRunItsOwnSql() throws Exception {
        withLoadedItem(item -> {
            callBack(this::rename);
            entities.persist(new Item());
            add(service.jdbc, "d");
            service.jdbc.update("update item set name = 'e' where name = 'd'");
        });

        assertThat(service.committed("main")).containsExactly("", "ab", "e");
    }
}
