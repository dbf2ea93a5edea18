package io.millrace.sim.scenario;

import java.lang.classfile.ClassFile;
import java.lang.classfile.CodeBuilder;
import java.lang.classfile.CodeElement;
import java.lang.classfile.CodeModel;
import java.lang.classfile.CodeTransform;
import java.lang.classfile.MethodModel;
import java.lang.classfile.MethodTransform;
import java.lang.classfile.Opcode;
import java.lang.classfile.TypeKind;
import java.lang.classfile.instruction.InvokeInstruction;
import java.lang.constant.ClassDesc;
import java.lang.constant.ConstantDescs;
import java.lang.constant.MethodTypeDesc;
import java.lang.reflect.AccessFlag;
import java.util.List;

/// A mutation of the product, as in mutation testing: changes the bytecode of one method. The scenarios must
/// detect it.
///
/// @param name       describes the defect
/// @param invariants ids of the invariants that may detect it, separated by spaces
/// @param type       the class, relative to `io.millrace`: `log.Segment`
/// @param method     the method to change: all overloads, and for [Operator.RemoveCall] the lambdas in them too
/// @param operator   how the method is changed
record Mutation(String name, String invariants, String type, String method, Operator operator) {

    /// How a method is changed.
    sealed interface Operator {

        /// The method does nothing, and returns zero, false, null or an empty string.
        record EmptyBody() implements Operator {}

        /// The method only returns `value`.
        record ReturnValue(long value) implements Operator {

            ReturnValue(boolean value) {
                this(value ? 1 : 0);
            }
        }

        /// The method only returns this enum constant.
        record ReturnConstant(String constant) implements Operator {}

        /// The method returns the result of another method of the class, which has no parameters.
        record CallInstead(String replacement) implements Operator {}

        /// The calls of `callee` are removed; their results become zero, false, null or an empty string.
        record RemoveCall(String callee) implements Operator {}

        /// The calls of `callee` go to `replacement`, a method of the same class with the same signature.
        record ReplaceCall(String callee, String replacement) implements Operator {}

        /// A numeric parameter always has `value`.
        ///
        /// @param parameter its index, from 0
        record SetParameter(int parameter, long value) implements Operator {}
    }

    /// Whether a violation was caused by this mutation.
    ///
    /// @param violation starts with the id of the invariant and a colon; empty if there was none
    boolean isDetectedBy(String violation) {
        return List.of(invariants.split(" ", -1)).contains(violation.split(":", 2)[0]);
    }

    /// The fully qualified name of the class.
    String className() {
        return "io.millrace." + type;
    }

    /// Applies the mutation to a class file.
    byte[] mutate(byte[] original) {
        var file = ClassFile.of();
        var model = file.parse(original);
        if (model.methods().stream().noneMatch(target -> isTarget(target) && isApplicable(target))) {
            throw new IllegalStateException(
                    "mutation '%s' does not match the code: check %s.%s".formatted(name, type, method));
        }
        return file.transformClass(model, (builder, element) -> {
            if (!(element instanceof MethodModel target) || !isTarget(target)) {
                builder.with(element);
            } else if (operator instanceof Operator.RemoveCall(var callee)) {
                builder.transformMethod(target, MethodTransform.transformingCode(removeCalls(callee)));
            } else if (operator instanceof Operator.ReplaceCall replaceCall) {
                builder.transformMethod(target, MethodTransform.transformingCode(replaceCalls(replaceCall)));
            } else if (operator instanceof Operator.SetParameter setParameter) {
                builder.transformMethod(target, MethodTransform.transformingCode(setParameter(target, setParameter)));
            } else {
                builder.withMethodBody(
                        target.methodName(),
                        target.methodType(),
                        target.flags().flagsMask(),
                        code -> body(code, target));
            }
        });
    }

    /// Whether this mutation changes a method of its class.
    boolean isTarget(MethodModel target) {
        if (target.flags().has(AccessFlag.ABSTRACT)) return false;
        if (operator instanceof Operator.RemoveCall
                && target.methodName().stringValue().startsWith("lambda$" + method + "$")
                && isApplicable(target)) return true;
        if (!target.methodName().equalsString(method)) return false;
        return !(operator instanceof Operator.SetParameter set)
                || takesNumber(target.methodTypeSymbol(), set.parameter());
    }

    private static boolean takesNumber(MethodTypeDesc type, int parameter) {
        if (parameter >= type.parameterCount()) return false;
        var kind = TypeKind.from(type.parameterType(parameter));
        return kind == TypeKind.LONG || kind.asLoadable() == TypeKind.INT;
    }

    /// Whether the method has something that the operator can change.
    private boolean isApplicable(MethodModel target) {
        if (operator instanceof Operator.ReplaceCall replace) return calls(target, replace.callee());
        return !(operator instanceof Operator.RemoveCall(var callee)) || calls(target, callee);
    }

    private static boolean calls(MethodModel target, String callee) {
        return target.code().stream().flatMap(CodeModel::elementStream).anyMatch(element -> isCallOf(callee, element));
    }

    private static boolean isCallOf(String callee, CodeElement element) {
        return element instanceof InvokeInstruction call && call.name().equalsString(callee);
    }

    private void body(CodeBuilder code, MethodModel target) {
        var returned = target.methodTypeSymbol().returnType();
        switch (operator) {
            case Operator.CallInstead(var replacement) ->
                code.aload(0).invokevirtual(ClassDesc.of(className()), replacement, MethodTypeDesc.of(returned));
            case Operator.ReturnValue(var value) -> pushNumber(code, TypeKind.from(returned), value);
            case Operator.ReturnConstant(var constant) -> code.getstatic(returned, constant, returned);
            case Operator.EmptyBody _, Operator.RemoveCall _, Operator.ReplaceCall _, Operator.SetParameter _ ->
                pushDefault(code, returned);
        }
        code.return_(TypeKind.from(returned));
    }

    private static CodeTransform removeCalls(String callee) {
        return (code, element) -> {
            if (element instanceof InvokeInstruction call && call.name().equalsString(callee)) {
                var type = call.typeSymbol();
                for (int i = type.parameterCount() - 1; i >= 0; i--) pop(code, type.parameterType(i));
                if (call.opcode() != Opcode.INVOKESTATIC) code.pop();
                pushDefault(code, type.returnType());
            } else {
                code.with(element);
            }
        };
    }

    private static CodeTransform replaceCalls(Operator.ReplaceCall replace) {
        return (code, element) -> {
            if (element instanceof InvokeInstruction call && call.name().equalsString(replace.callee()))
                code.invoke(
                        call.opcode(),
                        call.owner().asSymbol(),
                        replace.replacement(),
                        call.typeSymbol(),
                        call.isInterface());
            else code.with(element);
        };
    }

    private static CodeTransform setParameter(MethodModel method, Operator.SetParameter setParameter) {
        var kind = TypeKind.from(method.methodTypeSymbol().parameterType(setParameter.parameter()));
        return new CodeTransform() {
            @Override
            public void atStart(CodeBuilder code) {
                pushNumber(code, kind, setParameter.value());
                code.storeLocal(kind, code.parameterSlot(setParameter.parameter()));
            }

            @Override
            public void accept(CodeBuilder code, CodeElement element) {
                code.with(element);
            }
        };
    }

    private static void pushNumber(CodeBuilder code, TypeKind kind, long value) {
        if (kind == TypeKind.LONG) {
            code.loadConstant(value);
        } else {
            code.loadConstant((int) value);
        }
    }

    private static void pop(CodeBuilder code, ClassDesc type) {
        if (TypeKind.from(type).slotSize() == 2) {
            code.pop2();
        } else {
            code.pop();
        }
    }

    private static void pushDefault(CodeBuilder code, ClassDesc type) {
        switch (TypeKind.from(type)) {
            case VOID -> {}
            case LONG -> code.lconst_0();
            case DOUBLE -> code.dconst_0();
            case FLOAT -> code.fconst_0();
            case REFERENCE -> {
                if (type.equals(ConstantDescs.CD_String)) {
                    code.ldc("");
                } else {
                    code.aconst_null();
                }
            }
            default -> code.iconst_0();
        }
    }

    @Override
    public String toString() {
        return name;
    }
}
