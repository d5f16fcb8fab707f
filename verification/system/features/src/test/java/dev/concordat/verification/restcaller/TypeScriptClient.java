package dev.concordat.verification.restcaller;

import java.io.IOException;
import java.nio.file.Path;

/** The TypeScript caller, compiled with the types that are generated from the API description. */
record TypeScriptClient(NpmProject project) {

    static TypeScriptClient build(Path copy) throws IOException, InterruptedException {
        return new TypeScriptClient(NpmProject.build("typescript", copy));
    }

    NpmProject.Result transfer(String coordinator, String from, String to) throws IOException, InterruptedException {
        return project.run("node", "build/transfer.js", coordinator, from, to, "10.00");
    }
}
