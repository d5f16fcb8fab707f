/** Tests an application that Spring AOT has processed, and training runs, each in a JVM of its own. */
@NullMarked
package dev.concordat.verification.aot;

import org.jspecify.annotations.NullMarked;
