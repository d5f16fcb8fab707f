package dev.concordat.verification.responses;

import dev.concordat.verification.responses.Comparison.Event;
import dev.concordat.verification.responses.Comparison.Mismatch;
import dev.concordat.verification.responses.app.Action;
import dev.concordat.verification.responses.app.Action.Kind;
import dev.concordat.verification.responses.app.Observation;
import java.util.List;
import java.util.function.BiPredicate;

/** The ways in which a response differs inside a global transaction. Every other difference is a fault. */
final class Differences {

    private static final List<BiPredicate<Comparison, Mismatch>> ALL = List.of(
            // The starter adds headers: its own, Vary, and Cache-Control: no-store, which replaces yours.
            Differences::isAddedHeader,
            // The response has a Content-Length and arrives in one piece: server-sent events arrive when the handler
            // has ended.
            Differences::isFraming,
            // A flush or a full buffer does not commit the response: isCommitted() stays false, and a later header or
            // status is sent. setBufferSize has no effect.
            Differences::isAfterFlush,
            // An exception replaces the response, even a complete one: a download fails halfway. The caller receives
            // the error status instead of half a file, and the call is undone.
            Differences::isAfterException,
            // An error status is sent even after the body is complete: try-with-resources closes the stream, and the
            // catch block calls setStatus(500). The caller receives 500 instead of 200, and the call is undone. After a
            // redirect or sendError, the status stays.
            Differences::isAfterLateError,
            // A wrong declared length is corrected for a body, a redirect or an error: a handler declares 10 bytes, and
            // writes 20 in one call. The caller receives all 20.
            Differences::isWrongLength,
            // A handler can use both the stream and the writer: an @ExceptionHandler returns JSON after the handler has
            // called getWriter().
            Differences::isStreamAfterWriter,
            // Other invalid calls can succeed, where the container throws an exception: reset() or sendError after a
            // flush replaces the response. A write after close() is ignored.
            Differences::isInvalidCall,
            // A complete response is committed immediately: a header that is set after the last declared byte is
            // ignored, although Undertow would still send it.
            Differences::isLateCommit,
            // The charset is that of the text that is sent: a writer whose text was discarded does not affect the
            // Content-Type. On Jetty, a content type that is set after getWriter() names the writer's charset too.
            Differences::isCharsetOfText,
            // On Undertow, reset() also clears the declared length: Undertow itself still cuts the body at that length.
            // A later writer can bring back the earlier content type.
            Differences::isAfterPartialReset,
            // On Jetty, a declared length without a body fails after the callee has reported the call as kept: a
            // handler declares 10 bytes and writes none, and Jetty sends 500, as it does outside a transaction. The
            // caller then undoes the call, as CallEndingsIT checks with a proxy that turns a success into 500.
            Differences::isKeptDespiteMissingBody,
            // On Jetty, an emoji that the charset lacks becomes one ?: Jetty itself sends two in ISO-8859-1.
            Differences::isUnmappableEmoji);

    private Differences() {}

    static List<Mismatch> unexplained(Comparison run) {
        return run.mismatches().stream()
                .filter(mismatch ->
                        ALL.stream().noneMatch(each -> each.test(run, mismatch) && isAsDocumented(run, mismatch)))
                .toList();
    }

    /** A difference lets a value depart from the container's only to become the documented one. */
    private static boolean isAsDocumented(Comparison run, Mismatch mismatch) {
        Response received = run.inside().response();
        if (!mismatch.is("status", "body", "work", "isCommitted", "getStatus", "getHeaders", "x-note")) {
            return !mismatch.is("failed send") && (!mismatch.is("intact") || received.intact());
        }
        DocumentedResponse expected = DocumentedResponse.at(mismatch.position(), run);
        return switch (mismatch.aspect()) {
            case "status" -> received.status() == expected.status();
            case "body" -> expected.hasBody(received.body(), run.program().method());
            case "work" -> expected.failsWhenSent() && mismatch.inside().equals("KEPT");
            case "isCommitted" -> mismatch.inside().equals(String.valueOf(expected.isComplete()));
            case "getStatus" -> expected.hasErrorPage() || mismatch.inside().equals(String.valueOf(expected.status()));
            default -> expected.hasErrorPage() || mismatch.inside().equals(expected.notes());
        };
    }

    private static boolean isAddedHeader(Comparison run, Mismatch mismatch) {
        return mismatch.aspect().startsWith("concordat-")
                || (mismatch.is("vary") && mismatch.inside().contains("Concordat-"))
                || (mismatch.is("cache-control") && mismatch.inside().contains("no-store"));
    }

    private static boolean isFraming(Comparison run, Mismatch mismatch) {
        return mismatch.is("transfer-encoding")
                || (mismatch.is("content-length") && mismatch.outside().isEmpty());
    }

    private static boolean isAfterFlush(Comparison run, Mismatch mismatch) {
        if (mismatch.is("isCommitted") && run.isAt(mismatch, event -> isOnlyFlushed(event.after()))) {
            return true;
        }
        boolean byConverter = mismatch.is("content-type", "content-disposition");
        boolean byWriter = mismatch.is("content-type");
        // Undertow loses the unsent rest of its buffer when Spring MVC fails to write the returned value.
        boolean lostRest = mismatch.is("body", "intact") && run.server().container() == Container.UNDERTOW;
        return run.follows(
                mismatch,
                event -> isOnlyFlushed(event.before())
                        && (event.is(Kind.HEADER)
                                || (byConverter && event.is(Kind.RETURN))
                                || (byWriter
                                        && !event.before().hasWriter()
                                        && event.after().hasWriter())
                                || (lostRest && event.is(Action.RETURN_OBJECT))));
    }

    private static boolean isOnlyFlushed(Observation state) {
        return state.committed() && !state.ended();
    }

    private static boolean isAfterException(Comparison run, Mismatch mismatch) {
        return mismatch.position() == run.program().steps().size()
                && run.follows(
                        mismatch,
                        event -> event.is(Kind.THROW) && event.before().committed());
    }

    private static boolean isAfterLateError(Comparison run, Mismatch mismatch) {
        return mismatch.is("status", "getStatus")
                && run.follows(
                        mismatch,
                        event -> event.is(Action.STATUS)
                                && event.before().ended()
                                && run.program().steps().get(event.position()).number() >= 400);
    }

    private static boolean isWrongLength(Comparison run, Mismatch mismatch) {
        int last = run.program().steps().size() - 1;
        return run.follows(
                mismatch,
                event -> hasWrongLength(event.after(), event.position() == last)
                        || addsWrongLength(event)
                        || (event.is(Action.REDIRECT, Action.SEND_ERROR)
                                && event.before().declared() >= 0));
    }

    private static boolean hasWrongLength(Observation state, boolean last) {
        return state.declared() >= 0
                && (state.written() > state.declared()
                        || ((last || state.ended()) && state.written() < state.declared()));
    }

    /** Spring MVC declares the length of a returned string, whatever the handler has written before. */
    private static boolean addsWrongLength(Event event) {
        Observation state = event.before();
        return (event.is(Kind.RETURN, Kind.THROW) || event.is(Action.FORWARD))
                && !state.ended()
                && (state.declared() >= 0
                        || (event.is(Action.RETURN_STRING) && state.written() > 0 && !state.committed()));
    }

    /** Spring MVC writes a returned value or an exception handler's response to the stream. */
    private static boolean isStreamAfterWriter(Comparison run, Mismatch mismatch) {
        boolean failed = run.outside().response().status() >= 400;
        return run.follows(
                mismatch,
                event -> (event.is(Kind.RETURN, Kind.THROW) || event.is(Action.FORWARD))
                        && event.before().hasWriter()
                        && (failed || !event.before().ended()));
    }

    /** Output after the end has no effect, so only its exception may differ, and the error page that this can suppress. */
    private static boolean isInvalidCall(Comparison run, Mismatch mismatch) {
        boolean suppressedPage = mismatch.is("body", "intact", "content-type", "content-length")
                && run.follows(mismatch, event -> event.is(Action.SEND_ERROR))
                && run.follows(mismatch, Differences::isOutputAfterEnd);
        return suppressedPage
                || run.follows(
                        mismatch,
                        event -> event.is(Action.INCLUDE) && event.before().ended())
                || (mismatch.is("exception") && mismatch.inside().isEmpty())
                || run.follows(mismatch, event -> event.isRejected() && !isOutputAfterEnd(event))
                || run.follows(
                        mismatch,
                        event -> event.is(Kind.REPLACE) && event.before().committed());
    }

    private static boolean isOutputAfterEnd(Event event) {
        return event.before().ended() && event.is(Kind.WRITE, Kind.FLUSH, Kind.CLOSE, Kind.RETURN);
    }

    /** Containers also show headers that they will not send, and Undertow ignores the flush of an included handler. */
    private static boolean isLateCommit(Comparison run, Mismatch mismatch) {
        boolean undertow = run.server().container() == Container.UNDERTOW;
        return (mismatch.is("isCommitted") && run.isAt(mismatch, event -> isCommittedLate(event.after())))
                || run.follows(mismatch, event -> isCommittedLate(event.before()) && !event.is(Kind.FLUSH, Kind.CLOSE))
                || (mismatch.is("getHeaders", "getCharacterEncoding")
                        && run.isAt(mismatch, event -> event.before().ended()))
                || (undertow
                        && run.outside().response().status() == 500
                        && run.follows(mismatch, event -> event.is(Action.INCLUDE)));
    }

    private static boolean isCommittedLate(Observation state) {
        return state.ended() && !state.committed();
    }

    private static boolean isCharsetOfText(Comparison run, Mismatch mismatch) {
        boolean jetty = run.server().container().isJetty();
        return mismatch.is("content-type")
                && withoutParameters(mismatch.outside()).equals(withoutParameters(mismatch.inside()))
                && run.follows(
                        mismatch,
                        event -> event.before().hasWriter()
                                && (event.is(Kind.REPLACE) || (jetty && event.is(Kind.HEADER))));
    }

    private static String withoutParameters(String contentType) {
        return contentType.replaceFirst(";.*", "");
    }

    private static boolean isAfterPartialReset(Comparison run, Mismatch mismatch) {
        return run.server().container() == Container.UNDERTOW
                && run.follows(
                        mismatch,
                        event -> event.is(Action.RESET)
                                && (event.before().declared() >= 0 || mismatch.is("content-type")));
    }

    private static boolean isKeptDespiteMissingBody(Comparison run, Mismatch mismatch) {
        return mismatch.is("work") && run.server().container().isJetty();
    }

    private static boolean isUnmappableEmoji(Comparison run, Mismatch mismatch) {
        return run.server().container().isJetty()
                && mismatch.is("body", "content-length", "intact", "status", "isCommitted")
                && run.follows(
                        mismatch,
                        event -> event.is(Action.EMOJI)
                                && event.after().charset().equals("ISO-8859-1"));
    }
}
