package dev.concordat.verification.services;

import dev.concordat.verification.services.plan.Example;
import java.io.IOException;
import java.sql.SQLException;
import java.util.Optional;

/** Runs examples. It keeps a deployment until the service changes or a plan fails. */
final class Runner implements AutoCloseable {

    private final Resources resources = new Resources();
    private Deployment deployment;
    private int commits;

    Optional<Violation> run(Example example) {
        Violation.Rule rule = Violation.Rule.NO_SURPRISE;
        try {
            if (deployment == null || !deployment.service.equals(example.service())) {
                close();
                deployment = new Deployment(example.service(), resources);
                rule = Violation.Rule.CLEAN;
                deployment.assertConnectionsClean("the start");
            }
            rule = Violation.Rule.CLEAN;
            commits += new Trial(deployment, example.plan()).run() ? 1 : 0;
            return Optional.empty();
        } catch (IOException | SQLException | RuntimeException | Violation e) {
            try {
                close();
            } catch (IllegalStateException notClosed) {
                e.addSuppressed(notClosed);
            }
            return Optional.of(e instanceof Violation violation ? violation : new Violation(rule, e.toString(), e));
        }
    }

    /** Returns how many plans have committed. */
    int commits() {
        return commits;
    }

    @Override
    public void close() {
        deployment = null;
        resources.close();
    }
}
