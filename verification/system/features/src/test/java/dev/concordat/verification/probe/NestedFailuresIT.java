package dev.concordat.verification.probe;

import static dev.concordat.verification.probe.Step.Service.SHOP;
import static dev.concordat.verification.probe.Step.Service.STOCK;
import static org.assertj.core.api.Assertions.assertThat;

import dev.concordat.verification.probe.Step.Client;
import dev.concordat.verification.probe.Step.NetworkFault;
import dev.concordat.verification.probe.Step.Response;
import dev.concordat.verification.probe.Step.Service;
import dev.concordat.verification.probe.Step.Store;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;

/**
 * Runs conversations in which a failed or lost call has written in a held branch that another call reports. Generated
 * plans rarely have that shape. The initiator is the shop.
 */
@Tag("campaign")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class NestedFailuresIT {

    private ProbeTestBed bed;
    private Probe probe;

    @BeforeAll
    void start() throws IOException {
        bed = new ProbeTestBed("nested", PlanOptions.whole());
        probe = new Probe(bed);
    }

    @AfterAll
    void stop() throws IOException {
        bed.close();
    }

    @Test
    void workOfACallThatACalleeHasLostIsNotCommitted() {
        List<Plan> plans = new ArrayList<>();
        for (Client client : Client.values()) {
            Step loses = failing(SHOP, lost(STOCK, client, write()));
            plans.addAll(inBothOrders(loses, call(STOCK, write())));
        }
        assertAtomic(plans);
    }

    @Test
    void workOfALostCallIsNotCommittedThroughSeveralCallees() {
        Step loses = call(STOCK, failing(SHOP, lost(STOCK, Client.REST_CLIENT, write())));
        assertAtomic(inBothOrders(loses, call(STOCK, write())));
    }

    @Test
    void workOfAFailedCallThatACalleeHasCaughtIsNotCommitted() {
        Step catches = call(STOCK, failing(SHOP, call(STOCK, write())));
        assertAtomic(inBothOrders(catches, call(STOCK, write())));
    }

    @Test
    void callbackBeforeTheFirstWriteOfAFailedCallIsNotCommitted() {
        Step fails = failing(STOCK, failing(SHOP, call(STOCK, write())), write());
        assertAtomic(inBothOrders(fails, call(STOCK, write())));
    }

    @Test
    void callbackOfAToleratedLostCallIsNotCommittedWithTheInitiatorsWork() {
        assertAtomic(inBothOrders(lost(STOCK, Client.REST_CLIENT, call(SHOP, write())), write()));
    }

    @Test
    void failedCallsThatCannotHaveWrittenInAListedBranchStillAllowTheCommit() {
        List<Plan> plans = new ArrayList<>();
        plans.addAll(inBothOrders(lost(STOCK, Client.REST_CLIENT, write()), write()));
        plans.addAll(inBothOrders(failing(STOCK, lost(STOCK, Client.REST_CLIENT, write())), write()));
        plans.addAll(inBothOrders(
                call(STOCK, failing(SHOP, call(STOCK, write(Store.TENANT_A)))), call(STOCK, write())));

        assertThat(assertAtomic(plans).stream().filter(run -> !run.returned()).map(Probe.Run::describe))
                .isEmpty();
    }

    private List<Probe.Run> assertAtomic(List<Plan> plans) {
        List<Probe.Run> runs = probe.run(plans);
        assertThat(runs).allMatch(run -> !run.history().writes().isEmpty(), "has written");
        assertThat(runs.stream().filter(run -> !run.violations().isEmpty()).map(Probe.Run::describe))
                .isEmpty();
        return runs;
    }

    private static List<Plan> inBothOrders(Step one, Step other) {
        return List.of(
                new Plan(0, List.of(one, other), true, true, Step.End.RETURN),
                new Plan(0, List.of(other, one), true, true, Step.End.RETURN));
    }

    private static Step write() {
        return write(Store.SECOND);
    }

    private static Step write(Store store) {
        List<Step> insert = List.of(new Step.Write(store, Step.WriteMethod.JDBC));
        return new Step.Local(store, Step.Boundary.REQUIRED, insert, Step.End.RETURN, false);
    }

    private static Step call(Service service, Step... steps) {
        return caught(service, Response.DONE, steps);
    }

    private static Step failing(Service service, Step... steps) {
        return caught(service, Response.FAILED, steps);
    }

    private static Step caught(Service service, Response response, Step... steps) {
        return new Step.Call(
                service, Client.REST_CLIENT, NetworkFault.DIRECT, Step.Handler.PLAIN, List.of(steps), response, true);
    }

    /** Returns a call whose response a proxy replaces with its own error, which the caller then catches. */
    private static Step lost(Service service, Client client, Step... steps) {
        return new Step.Call(
                service, client, NetworkFault.BAD_GATEWAY, Step.Handler.PLAIN, List.of(steps), Response.DONE, true);
    }
}
