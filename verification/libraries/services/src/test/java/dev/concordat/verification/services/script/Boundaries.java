package dev.concordat.verification.services.script;

import dev.concordat.participant.GlobalTransactional;
import java.util.concurrent.Callable;
import org.springframework.transaction.annotation.Propagation;
import org.springframework.transaction.annotation.Transactional;

/** A method for each way to annotate application code. Without the starter, {@code @GlobalTransactional} has no effect. */
public class Boundaries {

    /** The reference for {@link #globalAndTransactional}. */
    @Transactional(rollbackFor = Exception.class)
    public String monolith(Callable<String> body) throws Exception {
        return body.call();
    }

    @Transactional
    public String transactional(Callable<String> body) throws Exception {
        return body.call();
    }

    @Transactional(readOnly = true)
    public String readOnly(Callable<String> body) throws Exception {
        return body.call();
    }

    @Transactional(propagation = Propagation.SUPPORTS)
    public String supports(Callable<String> body) throws Exception {
        return body.call();
    }

    @GlobalTransactional
    public String global(Callable<String> body) throws Exception {
        return body.call();
    }

    @GlobalTransactional
    @Transactional
    public String globalAndTransactional(Callable<String> body) throws Exception {
        return body.call();
    }

    /** The form for a method that only calls. */
    @GlobalTransactional
    @Transactional(propagation = Propagation.SUPPORTS)
    public String globalAndSupports(Callable<String> body) throws Exception {
        return body.call();
    }
}
