package dev.concordat.verification.responses.app;

/** What a {@link HandlerStep} does with the response. */
public enum Action {
    STATUS(Kind.HEADER),
    CONTENT_TYPE(Kind.HEADER),
    CONTENT_TYPE_HEADER(Kind.HEADER),
    CHARSET(Kind.HEADER),
    LOCALE(Kind.HEADER),
    SET_HEADER(Kind.HEADER),
    ADD_HEADER(Kind.HEADER),
    INT_HEADER(Kind.HEADER),
    DATE_HEADER(Kind.HEADER),
    COOKIE(Kind.HEADER),
    ATTACHMENT(Kind.HEADER),
    LENGTH(Kind.HEADER),
    LENGTH_HEADER(Kind.HEADER),

    /** Writes that many bytes to the stream in one call. */
    BYTES(Kind.WRITE),
    BYTES_IN_PARTS(Kind.WRITE),
    SINGLE_BYTES(Kind.WRITE),

    /** Writes that many ASCII characters to the writer in one call. */
    CHARS(Kind.WRITE),
    CHARS_IN_PARTS(Kind.WRITE),

    /** Writes text with letters outside ASCII that many times. */
    TEXT(Kind.WRITE),

    /** Writes a character that takes two {@code char} values. */
    EMOJI(Kind.WRITE),

    /** Includes a handler that returns a string, and so declares a length of its own. */
    INCLUDE(Kind.WRITE),

    /** The argument is {@code stream}, {@code writer} or {@code buffer}. */
    FLUSH(Kind.FLUSH),

    /** The argument is {@code stream} or {@code writer}. */
    CLOSE(Kind.CLOSE),

    RESET(Kind.REPLACE),
    RESET_BUFFER(Kind.REPLACE),
    SEND_ERROR(Kind.REPLACE),
    REDIRECT(Kind.REPLACE),

    /** The argument is the path. */
    FORWARD(Kind.REPLACE),

    RETURN_STRING(Kind.RETURN),
    RETURN_OBJECT(Kind.RETURN),
    RETURN_RESOURCE(Kind.RETURN),
    RETURN_STREAM(Kind.RETURN),

    /** The argument is {@code handled} or {@code unhandled}. */
    THROW(Kind.THROW);

    /** Actions of one kind are subject to the same rules. The last two end the handler. */
    public enum Kind {
        HEADER,
        WRITE,
        FLUSH,
        CLOSE,
        REPLACE,
        RETURN,
        THROW
    }

    private final Kind kind;

    Action(Kind kind) {
        this.kind = kind;
    }

    public Kind kind() {
        return kind;
    }
}
