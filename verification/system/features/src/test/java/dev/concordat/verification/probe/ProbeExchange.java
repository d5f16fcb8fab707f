package dev.concordat.verification.probe;

import java.net.URI;
import org.springframework.http.ResponseEntity;
import org.springframework.web.service.annotation.PostExchange;

/** A Spring HTTP interface client for a probe service. */
interface ProbeExchange {

    @PostExchange
    ResponseEntity<String> run(URI address);
}
