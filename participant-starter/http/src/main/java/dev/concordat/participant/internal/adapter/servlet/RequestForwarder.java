package dev.concordat.participant.internal.adapter.servlet;

import dev.concordat.participant.internal.adapter.servlet.ForwardingClient.Context;
import dev.concordat.participant.internal.transaction.branch.CallParameters;
import dev.concordat.participant.internal.transaction.branch.HolderList;
import dev.concordat.participant.internal.transaction.context.Signatures;
import dev.concordat.participant.internal.transaction.incoming.HolderLocator;
import dev.concordat.participant.internal.transaction.incoming.HolderLocator.Holder;
import dev.concordat.participant.internal.transaction.incoming.Problem;
import dev.concordat.participant.internal.transaction.incoming.ResponseGate;
import dev.concordat.protocol.AbortHeader;
import dev.concordat.protocol.BranchesHeader;
import dev.concordat.protocol.ReadOnlyHeader;
import dev.concordat.protocol.SnapshotHeader;
import dev.concordat.protocol.TransactionHeader;
import dev.concordat.protocol.internal.TlsSource;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import java.io.IOException;
import java.io.InputStream;
import java.net.ConnectException;
import java.net.URI;
import java.net.http.HttpConnectTimeoutException;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.util.Optional;
import javax.net.ssl.SSLHandshakeException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Forwards a call to the instance that holds its global transaction's local transaction open. The request and response
 * bodies are streamed unchanged, and a call is forwarded at most once. Thread-safe.
 */
final class RequestForwarder {

    private static final Logger LOG = LoggerFactory.getLogger(RequestForwarder.class);
    private static final int BAD_GATEWAY = 502;

    private final String instance;
    private final HolderLocator holderLocator;
    private final ForwardingClient client;

    /** {@code instance} is the name of this instance. */
    RequestForwarder(String instance, HolderLocator holderLocator, Signatures signatures, @Nullable TlsSource tls) {
        this.client = new ForwardingClient(signatures, tls);
        this.instance = instance;
        this.holderLocator = holderLocator;
    }

    /**
     * Forwards or rejects the call if another instance holds its transaction. Returns false if this instance must
     * handle the call.
     */
    boolean forwardOrReject(
            HttpServletRequest request,
            HttpServletResponse response,
            TransactionHeader header,
            CallParameters parameters,
            ResponseGate gate)
            throws IOException {
        Optional<Holder> listed = findListedHolder(header, parameters.holderList());
        Optional<Holder> holder = listed.or(() -> holderLocator.findOtherHolder(header, parameters));
        if (holder.isEmpty()) {
            return false;
        }
        URI base = holder.get().base();
        if (header.passedOnBy() != null) {
            refuse(
                    request,
                    response,
                    holder.get(),
                    "instance " + header.passedOnBy() + " has already forwarded this call");
        } else if (base == null) {
            refuse(request, response, holder.get(), "no coordinator returned its URL");
        } else if ("websocket".equalsIgnoreCase(request.getHeader("Upgrade"))) {
            refuse(request, response, holder.get(), "a WebSocket cannot be forwarded");
        } else {
            Context context = new Context(
                    TransactionHeader.NAME,
                    parameters.format(header.passedOn(instance, header.timeLeft())),
                    header.timeLeft());
            if (!tryForward(request, response, context, holder.get(), base, gate)) {
                if (listed.isPresent()
                        && holderLocator.findRemoteHolder(header.transaction()).isEmpty()) {
                    response.setHeader(BranchesHeader.NAME, "");
                    Problems.send(response, Problem.notAccepting(Problem.HOLDER_LOST));
                } else {
                    refuseUnreachable(request, response, holder.get());
                }
            }
        }
        return true;
    }

    /** Finds the holder without a query of the database, which is left for the cases in which forwarding is impossible. */
    private Optional<Holder> findListedHolder(TransactionHeader header, @Nullable HolderList list) {
        return list == null || header.passedOnBy() != null
                ? Optional.empty()
                : holderLocator
                        .findListedHolder(list)
                        .filter(holder -> holder.base() != null && !holderLocator.isHeldLocally(header.transaction()));
    }

    private void refuseUnreachable(HttpServletRequest request, HttpServletResponse response, Holder holder)
            throws IOException {
        refuse(request, response, holder, "it cannot be reached at " + holder.base() + " from instance " + instance);
    }

    /** Forwards a call of a consistent read to the instance that holds its snapshot, or rejects it. */
    void forwardOrReject(
            HttpServletRequest request, HttpServletResponse response, SnapshotHeader snapshot, Holder holder)
            throws IOException {
        URI base = holder.base();
        if (base == null) {
            refuse(request, response, holder, "no coordinator returned its URL");
            return;
        }
        Context context =
                new Context(ReadOnlyHeader.NAME, snapshot.asForwarded().format(), snapshot.timeLeft());
        if (!tryForward(request, response, context, holder, base, ResponseGate.OPEN)) {
            refuseUnreachable(request, response, holder);
        }
    }

    /** Returns false, and sends no response, if the holder accepts no connection. */
    private boolean tryForward(
            HttpServletRequest request,
            HttpServletResponse response,
            Context header,
            Holder holder,
            URI base,
            ResponseGate gate)
            throws IOException {
        HttpRequest outgoing;
        try {
            outgoing = client.copyRequest(request, header, base);
        } catch (IllegalArgumentException e) {
            refuse(request, response, holder, "this request cannot be forwarded: " + e.getMessage());
            return true;
        }
        HttpResponse<InputStream> holderResponse;
        try {
            holderResponse = client.send(outgoing);
        } catch (ConnectException | HttpConnectTimeoutException e) {
            return false;
        } catch (SSLHandshakeException e) {
            LOG.warn(
                    "Could not forward a call, because the TLS handshake failed, holder={}, url={}, problem={}",
                    holder.instance(),
                    base,
                    e.toString());
            refuse(
                    request,
                    response,
                    holder,
                    "the TLS handshake with it failed. Set concordat.participant.forwarding.ssl-bundle to a bundle that trusts its"
                            + " certificate, which must name the host of its URL");
            return true;
        } catch (IOException e) {
            LOG.warn(
                    "A call was forwarded to the instance that holds its"
                            + " transaction, and the response was lost, holder={}, url={}, problem={}",
                    holder.instance(),
                    holder.base(),
                    e.toString());
            // Send no branch list, because it is unknown which work the holder did.
            Problems.send(
                    response,
                    new Problem(
                            BAD_GATEWAY,
                            "outcome-unknown",
                            "Response lost",
                            "the call was forwarded to instance " + holder.instance()
                                    + ", which holds the local transaction open, and its response was lost"));
            return true;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IOException("interrupted while forwarding a call", e);
        }
        holderLocator.markReachable(holder);
        Optional<Problem> replacement = gate.beforeSend(
                holderResponse.statusCode(),
                name -> holderResponse.headers().firstValue(name).orElse(null));
        if (replacement.isPresent()) {
            holderResponse.body().close();
            Problems.send(response, replacement.get());
        } else {
            ForwardingClient.copyResponse(holderResponse, request, response);
        }
        return true;
    }

    private static void refuse(HttpServletRequest request, HttpServletResponse response, Holder holder, String reason)
            throws IOException {
        if (request.getHeader(TransactionHeader.NAME) == null && request.getHeader(ReadOnlyHeader.NAME) != null) {
            String cause = "instance " + holder.instance() + " holds the snapshot, and " + reason;
            response.setHeader(AbortHeader.NAME, new AbortHeader(AbortHeader.SNAPSHOT_UNAVAILABLE, cause).format());
            Problems.send(response, Problem.notInSnapshot(cause));
            return;
        }
        response.setHeader(BranchesHeader.NAME, "");
        Problems.send(
                response,
                new Problem(
                        Problem.CONFLICT,
                        "held-elsewhere",
                        "Held by another instance",
                        "instance " + holder.instance()
                                + " holds the local transaction of this global transaction open, and "
                                + reason
                                + ". Nothing was done. Make sure that the instances of this service can"
                                + " reach each other at their registered URLs"
                                + " (concordat.participant.url), or route all calls of one transaction to"
                                + " one instance"));
    }
}
