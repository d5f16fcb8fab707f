package dev.concordat.participant.internal.transaction.context;

import dev.concordat.participant.internal.support.OptOut;

/**
 * Marks the code that runs in a call after its controller has thrown: exception handlers, the rest of the interceptors and filters,
 * and the tasks that they submit. Its writes must declare whether they join. A log row that joined would be undone with the call,
 * and an independent write of a fallback would survive an abort. The status that distinguishes the two is set only afterwards.
 */
public final class ErrorHandling {

    /** The reason for refusing such a write. */
    public static final String REFUSAL = "an @ExceptionHandler, interceptor or filter writes after the controller has"
            + " thrown, and an error status or an abort would undo that write. To keep it in any case, write in "
            + OptOut.METHOD
            + ". If it should commit only with the global transaction, use propagation = SUPPORTS there";

    private static final ScopedLocal<Mark> MARK = new ScopedLocal<>();

    private record Mark(BranchScope scope, boolean refusesWrites) {}

    private ErrorHandling() {}

    /** Delimits one dispatch of a request. Closing the result ends what {@link #begin} has begun. */
    public static BranchScope.Binding openDispatch() {
        return MARK.bind(null);
    }

    /** Marks the rest of this thread's {@linkplain #openDispatch dispatch}. */
    public static void begin(BranchScope scope) {
        BranchScope.Binding unused = MARK.bind(new Mark(scope, true));
    }

    /** Lets writes join until the result is closed, because the application has asked for the transaction. */
    public static BranchScope.Binding allowWrites(BranchScope scope) {
        return MARK.bind(new Mark(scope, false));
    }

    /** Whether a write of this thread must not join the scope. */
    public static boolean refusesWritesIn(BranchScope scope) {
        Mark mark = MARK.get();
        if (mark != null && mark.scope().equals(scope)) {
            return mark.refusesWrites();
        }
        CapturedContext task = ThreadBinding.currentTask();
        return task != null && task.isFromErrorHandlingIn(scope);
    }
}
