package dev.concordat.coordinator.transaction;

/** Determines which branches a transaction may have. It is fixed when the transaction begins. */
public enum TransactionKind {
    /** Has no steps. */
    ORDINARY,
    /** May have steps and prepared branches. */
    SAGA,
    /** A saga whose timeout exceeds {@code max-lifetime}. Its prepared branches last no longer than a turn, because they hold locks. */
    LONG_SAGA;

    public boolean isSaga() {
        return this != ORDINARY;
    }

    /** Whether a transaction of this kind may have the branch for as long as it is active. */
    boolean allows(Branch branch) {
        return switch (this) {
            case ORDINARY -> !branch.isStep();
            case SAGA -> true;
            case LONG_SAGA -> branch.isStep() || !branch.isOpen();
        };
    }
}
