package dev.concordat.verification.probe;

import dev.concordat.verification.bookshop.Tenant;
import dev.concordat.verification.probe.Step.Boundary;
import dev.concordat.verification.probe.Step.Store;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;
import org.springframework.beans.factory.annotation.Qualifier;
import org.springframework.stereotype.Component;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.TransactionDefinition;
import org.springframework.transaction.TransactionStatus;
import org.springframework.transaction.support.TransactionTemplate;

/** Runs local transactions with any propagation in any of the databases. */
@Component
class LocalTransactionRunner {

    private final Map<Store, PlatformTransactionManager> managers;

    LocalTransactionRunner(
            PlatformTransactionManager usual,
            @Qualifier("warehouse") PlatformTransactionManager warehouse,
            @Qualifier("tenants") PlatformTransactionManager tenants) {
        this.managers =
                Map.of(Store.DEFAULT, usual, Store.SECOND, warehouse, Store.TENANT_A, tenants, Store.TENANT_B, tenants);
    }

    void run(Store store, Boundary boundary, Consumer<TransactionStatus> work) {
        TransactionTemplate template = new TransactionTemplate(Objects.requireNonNull(managers.get(store)));
        template.setReadOnly(boundary == Boundary.READ_ONLY);
        template.setPropagationBehavior(
                switch (boundary) {
                    case REQUIRED, READ_ONLY -> TransactionDefinition.PROPAGATION_REQUIRED;
                    case REQUIRES_NEW -> TransactionDefinition.PROPAGATION_REQUIRES_NEW;
                    case NESTED -> TransactionDefinition.PROPAGATION_NESTED;
                });
        inside(store, () -> template.executeWithoutResult(work));
    }

    /** Runs the work with the store's tenant set, if the store belongs to a tenant. */
    static void inside(Store store, Runnable work) {
        switch (store) {
            case DEFAULT, SECOND -> work.run();
            case TENANT_A -> Tenant.runAs("a", work);
            case TENANT_B -> Tenant.runAs("b", work);
        }
    }
}
