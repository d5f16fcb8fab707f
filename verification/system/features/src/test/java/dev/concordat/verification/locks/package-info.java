/** Tests of locks and deadlock detection, with a real coordinator and three services. */
@NullMarked
package dev.concordat.verification.locks;

import org.jspecify.annotations.NullMarked;
