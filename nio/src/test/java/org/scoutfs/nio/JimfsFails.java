package org.scoutfs.nio;

import static org.junit.jupiter.api.Assertions.fail;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import java.lang.reflect.Method;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.InvocationInterceptor;
import org.junit.jupiter.api.extension.ReflectiveInvocationContext;
import org.scoutfs.testing.Needs;

/**
 * Of a test that {@link Tested#JIMFS} fails, and has to fail: it does less than the documentation or a disk of a Linux
 * machine.
 */
@Target(ElementType.METHOD)
@Retention(RetentionPolicy.RUNTIME)
@interface JimfsFails {
    /** What it does instead. */
    String value();

    /** Not if that would only be a long wait. */
    boolean tried() default true;

    /** Shows such a test as skipped. */
    final class AsExpected implements InvocationInterceptor {
        @Override
        public void interceptTestMethod(
                Invocation<@Nullable Void> invocation,
                ReflectiveInvocationContext<Method> test,
                ExtensionContext context)
                throws Throwable {
            JimfsFails known = test.getExecutable().getAnnotation(JimfsFails.class);
            if (known == null || ((Contract) context.getRequiredTestInstance()).tested != Tested.JIMFS) {
                invocation.proceed();
                return;
            }
            String reason = "jimfs " + known.value();
            if (!known.tried()) {
                invocation.skip();
                Needs.applicable(false, reason);
            }
            try {
                invocation.proceed();
            } catch (Exception | AssertionError e) {
                Needs.applicable(false, reason + ": " + e);
            }
            fail("passed, but " + reason);
        }
    }
}
