package dev.concordat.participant.statements;

import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;

/** Runs the contracts of this package on PostgreSQL. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Timeout(120)
@Tag("postgresql")
class PostgresStatementsIT {

    private final StatementsService service = new StatementsService(true);

    @AfterAll
    void stop() throws Exception {
        service.close();
    }

    @Nested
    class JoinedStatementsCases extends JoinedStatementsContract {
        JoinedStatementsCases() {
            super(service);
        }
    }

    @Nested
    class LargeObjectsCases extends LargeObjectsContract {
        LargeObjectsCases() {
            super(service);
        }
    }

    @Nested
    class LostUpdatesCases extends LostUpdatesContract {
        LostUpdatesCases() {
            super(service);
        }
    }

    @Nested
    class OverwritesCases extends OverwritesContract {
        OverwritesCases() {
            super(service);
        }
    }

    @Nested
    class EntityUpdatesCases extends EntityUpdatesContract {
        EntityUpdatesCases() {
            super(service);
        }
    }

    @Nested
    class AfterRollbackCases extends AfterRollbackContract {
        AfterRollbackCases() {
            super(service);
        }
    }

    @Nested
    class ReadIsolationCases extends ReadIsolationContract {
        ReadIsolationCases() {
            super(service);
        }
    }

    @Nested
    class ExhaustedPoolCases extends ExhaustedPoolContract {
        ExhaustedPoolCases() {
            super(service);
        }
    }

    @Nested
    class SavepointsCases extends SavepointsContract {
        SavepointsCases() {
            super(service);
        }
    }

    @Nested
    class FetchSizeCases extends FetchSizeContract {
        FetchSizeCases() {
            super(service);
        }
    }

    @Nested
    class TenantsCases extends PostgresTenantsContract {
        TenantsCases() {
            super(service);
        }
    }

    @Nested
    class RoutingCases extends RoutingContract {
        RoutingCases() {
            super(service);
        }
    }

    @Nested
    class RequiresNewCases extends RequiresNewContract {
        RequiresNewCases() {
            super(service);
        }
    }

    @Nested
    class SessionLocksCases extends SessionLocksContract {
        SessionLocksCases() {
            super(service);
        }
    }

    @Nested
    class LateLocksCases extends LateLocksContract {
        LateLocksCases() {
            super(service);
        }
    }

    @Nested
    class CallsBackCases extends CallsBackContract {
        CallsBackCases() {
            super(service);
        }
    }

    @Nested
    class AdvisoryLocksCases extends AdvisoryLocksContract {
        AdvisoryLocksCases() {
            super(service);
        }
    }
}
