package dev.concordat.verification.endings.app;

/** The ways in which a handler of {@link Handlers} ends. */
public enum Ending {
    RETURNS(Kind.SUCCESS),
    STATUS_WITH_REASON(Kind.SUCCESS),
    SEND_ERROR_BEFORE_WRITE(Kind.SUCCESS),
    CLOSES_WRITER_BEFORE_WRITE(Kind.SUCCESS),
    FORWARD_VIEW(Kind.SUCCESS),
    FORWARD_BEFORE_WRITE(Kind.SUCCESS),
    FORWARD_TO_CALLABLE(Kind.SUCCESS),
    CALLABLE(Kind.SUCCESS),
    CALLABLE_WITH_FORWARD(Kind.SUCCESS),
    HANDLED_WITH_200(Kind.SUCCESS),
    REDIRECT_VIEW(Kind.REDIRECT),
    REDIRECT_BEFORE_WRITE(Kind.REDIRECT),
    THROWS(Kind.FAILURE),
    ROLLS_BACK(Kind.FAILURE),
    CALLABLE_THROWS(Kind.FAILURE),
    FORWARD_TO_THROWS(Kind.FAILURE),
    THROWS_AFTER_REDIRECT(Kind.FAILURE),
    RESPONDS_409(Kind.FAILURE),
    SENDS_404(Kind.FAILURE),
    REFUSED_AFTER_REDIRECT(Kind.REFUSAL),
    INVALID(Kind.NO_WORK);

    public enum Kind {
        SUCCESS,
        REDIRECT,
        FAILURE,
        REFUSAL,
        NO_WORK
    }

    private final Kind kind;

    Ending(Kind kind) {
        this.kind = kind;
    }

    public Kind kind() {
        return kind;
    }
}
