// Listapi prints the public API of the client and its test kit, for the comparison that
// clients/api/README.md describes. Each line is a fact that a user's program can depend on, so a
// compatible change only adds lines.
package main

import (
	"fmt"
	"go/importer"
	"go/token"
	"go/types"
	"io"
	"log"
	"os"
	"os/exec"
	"strings"
)

func main() {
	list(".", "")
	list("./locksteptest", "locksteptest.")
}

func list(folder, prefix string) {
	client, err := importer.ForCompiler(token.NewFileSet(), "gc", compile).Import(folder)
	if err != nil {
		log.Fatal(err)
	}
	fmt.Println("package:", client.Name())
	for _, name := range client.Scope().Names() {
		if token.IsExported(name) {
			describe(prefix+name, client.Scope().Lookup(name))
		}
	}
}

// compile returns the compiler's description of the package.
func compile(folder string) (io.ReadCloser, error) {
	list := exec.Command("go", "list", "-export", "-f", "{{.Export}}", folder)
	list.Stderr = os.Stderr
	file, err := list.Output()
	if err != nil {
		return nil, err
	}
	return os.Open(strings.TrimSpace(string(file)))
}

func describe(name string, object types.Object) {
	switch object := object.(type) {
	case *types.Const:
		fmt.Printf("%s: const %s = %s\n", name, text(object.Type()), object.Val().ExactString())
	case *types.Var:
		fmt.Printf("%s: var %s\n", name, text(object.Type()))
	case *types.Func:
		fmt.Printf("%s: %s\n", name, text(object.Type()))
	case *types.TypeName:
		describeType(name, object.Type())
	}
}

func describeType(name string, named types.Type) {
	if fields, ok := named.Underlying().(*types.Struct); ok {
		fmt.Printf("%s: type struct\n", name)
		for field := range fields.Fields() {
			if field.Exported() {
				fmt.Printf("%s.%s: field %s\n", name, field.Name(), text(field.Type()))
			}
		}
	} else if strings.HasSuffix(name, "Option") {
		// An option is a function of a private type, so only the client can write or call one.
		fmt.Printf("%s: type\n", name)
	} else {
		fmt.Printf("%s: type %s\n", name, text(named.Underlying()))
	}
	describeMethods(name, named)
	describeMethods("(*"+name+")", types.NewPointer(named))
}

func describeMethods(name string, receiver types.Type) {
	for method := range types.NewMethodSet(receiver).Methods() {
		if method.Obj().Exported() {
			describe(name+"."+method.Obj().Name(), method.Obj())
		}
	}
}

// text leaves out the names of parameters, on which no caller depends.
func text(of types.Type) string {
	if f, ok := of.(*types.Signature); ok {
		of = types.NewSignatureType(nil, nil, nil, unnamed(f.Params()), unnamed(f.Results()), f.Variadic())
	}
	return types.TypeString(of, (*types.Package).Name)
}

func unnamed(parameters *types.Tuple) *types.Tuple {
	var all []*types.Var
	for parameter := range parameters.Variables() {
		all = append(all, types.NewParam(token.NoPos, nil, "", parameter.Type()))
	}
	return types.NewTuple(all...)
}
