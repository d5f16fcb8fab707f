package dev.concordat.coordinator.transaction;

/** Determines which branches a transaction may have. It is fixed when the transaction begins. */
public enum TransactionKind {
    /** Has no steps. */
    ORDINARY,
    /** May have steps and prepared branches. */
    SAGA,
    /** A saga whose timeout exceeds {@code max-lifetime}. It has no prepared branches, which would hold locks that long. */
    LONG_SAGA;

    public boolean isSaga() {
        return this != ORDINARY;
    }

    /** Whether the branch may be enlisted in, and committed with, a transaction of this kind. */
    boolean allows(Branch branch) {
        return switch (this) {
            case ORDINARY -> !branch.isStep();
            case SAGA -> true;
            case LONG_SAGA -> branch.isStep() || !branch.isOpen();
        };
    }
}
