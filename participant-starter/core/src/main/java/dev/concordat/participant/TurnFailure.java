package dev.concordat.participant;

/** Selects what a failure undoes in a method that {@linkplain GlobalTransactional#resume() resumes} a saga. */
public enum TurnFailure {
    /** Aborts the saga, which cancels the steps of all its turns. */
    ABORT_SAGA,

    /** Undoes only the work of this turn, last step first. The saga is then suspended, and can be resumed again. */
    SUSPEND
}
