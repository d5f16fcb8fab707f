package dev.concordat.participant.statements;

import static dev.concordat.participant.statements.StatementsService.add;
import static dev.concordat.participant.statements.StatementsService.names;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.mockito.Mockito.CALLS_REAL_METHODS;
import static org.mockito.Mockito.mock;

import dev.concordat.participant.BranchRefusedException;
import dev.concordat.participant.GlobalTransactionContext;
import dev.concordat.participant.internal.transaction.context.BranchScope;
import dev.concordat.participant.internal.transaction.context.RequiresNew;
import dev.concordat.participant.internal.transaction.context.SagaContext;
import dev.concordat.participant.internal.transaction.context.ScopePolicy;
import dev.concordat.participant.internal.transaction.context.Signatures;
import dev.concordat.participant.statements.StatementsService.Caller;
import dev.concordat.participant.statements.StatementsService.Methods;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.dao.DuplicateKeyException;

/** Tests {@code concordat.participant.requires-new}. */
abstract class RequiresNewContract {

    private final StatementsService service;
    private final Methods methods;
    private final Caller caller;

    RequiresNewContract(StatementsService service) {
        this.service = service;
        this.methods = service.bean(Methods.class);
        this.caller = service.new Caller();
    }

    @AfterEach
    void clear() {
        service.clear();
    }

    private static void configure(RequiresNew.@Nullable Mode mode) {
        BranchScope.current().orElseThrow().setPolicy(new ScopePolicy(true, mode, Signatures.NONE), false);
    }

    private void callInSaga(Runnable work) throws Exception {
        caller.call(() -> {
            BranchScope.current().orElseThrow().extend(mock(SagaContext.class, CALLS_REAL_METHODS));
            work.run();
        });
    }

    private void addOutermostAndNested(String name) {
        methods.requiresNew(() -> add(service.jdbc, name + " outermost"));
        service.local.executeWithoutResult(status -> methods.requiresNew(() -> add(service.jdbc, name + " nested")));
    }

    @ParameterizedTest
    @CsvSource({"INDEPENDENT, 4", "JOIN, 0"})
    void choiceHoldsWhereverTheMethodIsCalled(RequiresNew.Mode mode, int survivors) throws Exception {
        assertThatThrownBy(() -> service.global(() -> {
                    configure(mode);
                    addOutermostAndNested("initiator");
                    throw new IllegalStateException("sold out");
                }))
                .hasMessage("sold out");
        caller.call(() -> {
            configure(mode);
            addOutermostAndNested("callee");
        });

        assertThat(service.committed("main")).hasSize(survivors);
    }

    @Test
    void joinIsASavepoint() throws Exception {
        service.global(() -> {
            configure(RequiresNew.Mode.JOIN);
            service.local.executeWithoutResult(status -> {
                add(service.jdbc, "a");
                assertThatThrownBy(() -> methods.requiresNew(() -> {
                            add(service.jdbc, "b");
                            add(service.jdbc, "a");
                        }))
                        .isInstanceOf(DuplicateKeyException.class);
                methods.audit(() -> add(service.jdbc, "c"));
            });
        });

        assertThat(service.committed("main")).containsExactly("a", "c");
    }

    @Test
    void failedCallThatHasJoinedCanBeRepeated() throws Exception {
        assertThatThrownBy(() -> caller.call(() -> {
                    configure(RequiresNew.Mode.JOIN);
                    service.local.executeWithoutResult(status -> {
                        add(service.jdbc, "a");
                        methods.requiresNew(() -> add(service.jdbc, "b"));
                        throw new IllegalStateException("sold out");
                    });
                }))
                .hasMessage("sold out");
        caller.call(() -> add(service.jdbc, "c"));

        caller.commit();
        assertThat(service.committed("main")).containsExactly("c");
    }

    @Test
    void withoutAChoiceWritesAreRefusedButNotReads() throws Exception {
        service.global(
                () -> methods.requiresNew(() -> assertThat(names(service.jdbc)).isEmpty()));
        service.global(() -> GlobalTransactionContext.outside(
                        () -> methods.requiresNew(() -> add(service.jdbc, "outside")))
                .run());

        assertThatThrownBy(() -> service.global(() -> methods.requiresNew(() -> add(service.jdbc, "a"))))
                .isInstanceOf(BranchRefusedException.class)
                .hasMessageContainingAll("requires-new=independent", "requires-new=join");
        assertThatThrownBy(() -> caller.call(() -> {
                    configure(null);
                    methods.requiresNew(() -> service.jdbc.queryForObject("select add_item('b')", Integer.class));
                }))
                .isInstanceOf(BranchRefusedException.class);
        assertThat(service.committed("main")).containsExactly("outside");
    }

    @Test
    void withoutAChoiceASagaIsRefusedToo() throws Exception {
        callInSaga(() -> methods.audit(() -> assertThat(names(service.jdbc)).isEmpty()));

        assertThatThrownBy(() -> callInSaga(() -> methods.audit(() -> add(service.jdbc, "outermost"))))
                .isInstanceOf(BranchRefusedException.class)
                .hasMessageContaining("requires-new=independent");
        assertThatThrownBy(() -> callInSaga(() ->
                        service.local.executeWithoutResult(status -> methods.audit(() -> add(service.jdbc, "inner")))))
                .isInstanceOf(BranchRefusedException.class);
        assertThat(service.committed("main")).isEmpty();
    }
}
