package org.scoutfs.sim;

/**
 * A mistake that a programmer could make: some calls of a method in another are left out, or answered wrongly, or made
 * twice. Built into the engine by {@link MistakenEngine}.
 *
 * @param name for people
 * @param where class below {@code org.scoutfs}, with slashes, and the method in it, as {@code lock/LockClient.lock}
 * @param call name of the method that is called there
 * @param edit what becomes of the call
 * @param by for {@link Edit#REPLACED}: a public class, as {@code where} names one
 */
public record Mistake(String name, String where, String call, Edit edit, String by) {
    public Mistake(String name, String where, String call, Edit edit) {
        this(name, where, call, edit, "");
    }

    public enum Edit {
        /** It is left out; it answers 0, false or null. */
        LEFT_OUT,
        /** It is left out and answers true. */
        TRUE,
        /** It is made twice. */
        TWICE,
        /** The static method of the same name in another class is called, with the receiver as its first argument. */
        REPLACED
    }

    String className() {
        return "org/scoutfs/" + where.substring(0, where.indexOf('.'));
    }

    String method() {
        return where.substring(where.indexOf('.') + 1);
    }

    @Override
    public String toString() {
        return name;
    }
}
